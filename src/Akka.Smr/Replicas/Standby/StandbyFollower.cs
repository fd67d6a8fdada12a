using Akka.Actor;
using Akka.Event;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Replicas.Recovery;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.Standby;

/// <summary>To a standby replica, from itself: give up the log, and follow this successor of the group.</summary>
/// <param name="Successor">The successor.</param>
/// <param name="ComparedUpTo">The index up to which tables were compared with it; null if the operator has given them up.</param>
internal sealed record FollowSuccessor(GroupId Successor, long? ComparedUpTo) : ILocalMessage;

/// <summary>
/// Makes a replica at a standby site copy its group's log. It stores all committed entries, and lets the core apply them up to the site's
/// last consistent cut. It reports its progress to the site, which derives the next cut from the reports of all replicas.
/// </summary>
/// <param name="incarnation">The replica.</param>
/// <param name="stateAt">Returns the index of the state if tables are ahead of the log, or null while a snapshot is being loaded.</param>
/// <param name="isCounting">Returns true until the replica knows which events it lacks.</param>
internal sealed class StandbyFollower(IReplicaIncarnation incarnation, Func<LogIndex?> stateAt, Func<bool> isCounting) : ReplicaComponent
{
    // Entries that are fetched together compress better, and cost the source less.
    private static readonly TimeSpan MinFetchInterval = TimeSpan.FromMilliseconds(25);

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly SourceSelector _sources = new(incarnation.Host, incarnation.Self, incarnation.Core.Group);
    private readonly TimeSpan _startedAt = incarnation.Host.Clock;
    private int _window = incarnation.Host.SiteSettings.WindowBytes;
    private bool _isFetching;
    private bool _isHolding;
    private bool _isCutOff;
    private string? _conflict;
    private bool _hasOtherHistory;
    private EntryId _released;
    private TimeSpan? _awaitsEventsSince;

    // The request in flight, and the last time at which its source was heard from.
    private (long Id, TimeSpan SentAt)? _request;
    private TimeSpan _heardAt;

    // A restarted replica does not know how much of its log is committed. It first asks whether all of it is.
    private bool _offersWholeLog = true;

    public LagTracker Lag { get; } = new();

    /// <summary>True if this replica is a copy of the other site's group.</summary>
    public bool IsCopy => _host.Site is var site && (site.Role == SiteRole.Standby || (site.HasCopies && incarnation.OwnGroup == default));

    /// <summary>True if this replica receives the primary's entries, so that later replicas of its site can copy from it.</summary>
    public bool IsConnected => _isFetching && _sources.IsConnected && !_isHolding && _conflict is null;

    /// <summary>The replica from which it copies; null for none.</summary>
    public IActorRef? Source => _isFetching ? _sources.Source : null;

    private RaftReplica Core => incarnation.Core;

    private CutPosition? OwnPosition => _host.Site.Cut?.Find(_host.Settings.Name);

    private EntryFingerprint CutEntry => OwnPosition is { } cut && cut.Group == Core.Group ? new(cut.Last, cut.TermHash) : default;

    // A promotion decides on the logs as they are, so they stop changing.
    private bool MustFetch => IsCopy && _host.Site.Role != SiteRole.Promoting;

    private ReplicaTimer TickTimer => field ??= new(incarnation, () => RunAndReport(OnTick));

    private ReplicaTimer FetchTimer => field ??= new(incarnation, () => RunAndReport(Fetch));

    public override void Register(ComponentRoutes routes) =>
        routes.On<FetchedEntries>(answer => RunAndReport(() => OnAnswer(answer)), when: _ => _isFetching && MustFetch);

    public override void OnStarted() => OnSiteChanged();

    public override void OnLeaderKnown() => RecordLeader();

    /// <summary>True if a snapshot has put this copy beyond the last cut, and a replica whose log ends at the index has the cut.</summary>
    public bool HasPassedCutOf(LogIndex logEnd) => IsCopy && OwnPosition is { } cut && cut.Group == Core.Group && logEnd.Value >= cut.Index
        && LogIndex.Max(Core.SnapshotId.Index, stateAt() ?? default).Value > cut.Index;

    /// <summary>Starts or stops copying, and applies the site's cut. Called at start and whenever the site's view changes.</summary>
    public void OnSiteChanged()
    {
        if (Core.Leader != Identity.None)
            RecordLeader();
        if (MustFetch != _isFetching)
        {
            (_isFetching, _request, _isHolding, _conflict) = (MustFetch, null, false, null);
            _sources.Drop();
            OnTick();
        }

        if (_host.Site.HasCopies && OwnPosition is { } position && position.Group == Core.Group && position.Last != _released)
            incarnation.Step(Input.Released(_released = position.Last));
        Report();
    }

    /// <summary>Publishes this replica's progress, if its site could be promoted. Called after each step of the core.</summary>
    public void Report()
    {
        if (_host.Site.TakesCommands || incarnation.HasEnded)
            return;
        Lag.OnApplied(Core.AppliedIndex);
        var progress = Progress();
        _host.ReportToSite(progress);
        _host.Metrics.Standby = IsCopy ? new StandbyLag(progress.LagEntries, progress.CurrentAt ?? _startedAt, _host.ClockSource) : null;
    }

    private void RecordLeader()
    {
        if (_host.Site is { Role: SiteRole.Primary, Term: > 0 and var term })
            SiteContext.Of(_host.Context.System).RecordLeader(Core.Group, term);
    }

    private void RunAndReport(Action step)
    {
        step();
        Report();
    }

    private ReplicaProgress Progress()
    {
        var state = stateAt();
        var known = Math.Max(Lag.PrimaryIndex, Core.CopiedIndex.Value);
        var stored = LogIndex.Min(Core.CopiedIndex, Core.DurableIndex);
        var (start, hash) = Core.Lineage.StartAt(stored);
        return _host.ProgressOf(Core.Group) with
        {
            IsWitness = incarnation.IsWitness,
            Floor = LogIndex.Max(Core.CommitIndex, state ?? default).Value,
            Stored = stored.Value,
            Term = start.Term.Value,
            TermStart = start.Index.Value,
            TermHash = hash,
            Applied = Core.AppliedIndex.Value,
            PrimaryIndex = known,

            // The indexes of a successor begin far above zero, and those before its snapshot are not entries.
            LagEntries = Core.Configuration is null ? 0 : Math.Max(0, known - LogIndex.Max(Core.AppliedIndex, Core.SnapshotId.Index).Value),
            CurrentAt = Lag.CurrentAt,
            IsCopying = Core.Configuration is null || (Core.Staging is not null && _isFetching),

            // Only a fetching replica has the timer that reports the end of the count.
            IsCountingEvents = _isFetching && isCounting(),
            IsLoading = state is null,
            IsHolding = _isHolding,
            HasOtherHistory = _conflict is not null && _hasOtherHistory,
            Unlisted = VotersWithoutLease.In(Core.Configuration, _host),
            Problem = _conflict ?? _host.Health.Detail ?? (_isCutOff ? "No member at the primary has answered it." : null),
        };
    }

    private void OnTick()
    {
        if (!_isFetching)
            return;
        TickTimer.Start(_host.SiteSettings.HeartbeatInterval / 2);
        if (_request is not null && _host.Clock - _heardAt >= _host.SiteSettings.Timeout)
        {
            // The link may be too slow for a whole window, and the source would queue another behind it.
            (_request, _window) = (null, Math.Max(1, _window / 4));
            _sources.Drop();
        }

        _isCutOff = _sources.IsCutOff;
        _sources.Probe();
        Fetch();
    }

    private void Fetch()
    {
        if (!_isFetching || !MustFetch || _request is not null || _sources.Source is not { } source)
            return;
        FetchTimer.Cancel();
        var id = incarnation.NextNumber() + _host.Clock.Ticks;
        (_request, _heardAt) = ((id, _host.Clock), _host.Clock);
        var after = _offersWholeLog ? Core.LastEntry : Core.IdAt(Core.CopiedIndex)!.Value;
        source.Tell(
            new FetchEntries(id, incarnation.Self, _sources.IsSibling)
            {
                Group = Core.Group,
                After = after,
                AfterTime = Core.ClusterTimeTicksAt(after.Index)!.Value,
                Cut = CutEntry,
                MaxBytes = HasRoom ? _window : 0,
                MinSnapshot = Core.Configuration is null ? 0 : Core.WantedSnapshot > LogIndex.Zero ? Core.WantedSnapshot.Value : null,
                Staging = Core.Staging,
            },
            _host.Me);
    }

    /// <summary>A full log still takes the entries of the next cut, because only that cut lets it apply and compact anything.</summary>
    private bool HasRoom => (Core.LogBytes <= Core.MaxLogBytes && !Core.IsSnapshotLagging)
        || (Core.AppliedIndex == Core.CommitIndex && _host.Site.NextCut?.Find(_host.Settings.Name)?.NeededIndex > Core.CopiedIndex.Value);

    private void OnAnswer(FetchedEntries answer)
    {
        if (answer.Id != SourceSelector.ProbeId && answer.Id != _request?.Id)
            return;
        if (answer.Kind != FetchAnswer.Unavailable && answer.Group != Core.Group && !OnOtherGroup(answer))
            answer = answer with { Kind = FetchAnswer.Unavailable };
        else if (answer.Kind != FetchAnswer.Unavailable && answer.Group == Core.Group && RejectsHistoryOf(answer))
            answer = answer with { Kind = FetchAnswer.Unavailable };
        else if (answer is { Kind: FetchAnswer.Entries or FetchAnswer.Snapshot, IsConnected: true })
            _conflict = null;
        var isNewSource = _sources.OnAnswer(answer);
        if (isNewSource || _sources.Source is null)
            _request = null;
        if (answer.Id == SourceSelector.ProbeId || _request is not var (_, sentAt))
        {
            if (isNewSource)
                Fetch();
            return;
        }

        _heardAt = _host.Clock;
        if (answer is { ObservedAfter: { } after, Kind: not (FetchAnswer.Unconfirmed or FetchAnswer.Contradicted) }
            && answer.Group == Core.Group)
            Lag.Observe(answer.PrimaryIndex, sentAt + after < _host.Clock ? sentAt + after : _host.Clock);
        var isUrgent = Apply(answer);
        if (answer.HasMore || incarnation.HasEnded)
            return;
        _request = null;
        if (isUrgent)
            FetchTimer.Start(sentAt + MinFetchInterval - _host.Clock);
    }

    /// <summary>Passes an answer to the core. Returns false if the next request can wait for the next tick.</summary>
    private bool Apply(FetchedEntries answer)
    {
        if (answer.Kind is FetchAnswer.Entries or FetchAnswer.Snapshot && answer.Term > Core.Term)
            incarnation.Step(Input.SourceTerm(answer.Term));
        switch (answer.Kind)
        {
            case FetchAnswer.Entries:
                (_offersWholeLog, _isHolding) = (false, false);
                if (!answer.HasMore && _host.Clock - _request!.Value.SentAt < _host.SiteSettings.Timeout / 3)
                    _window = (int)Math.Min(_host.SiteSettings.WindowBytes, 2L * _window);
                incarnation.Step(Input.Copied(answer.Previous, answer.Entries));
                return HasRoom;
            case FetchAnswer.Contradicted when !_offersWholeLog:
                OnOtherHistory();
                return false;
            case FetchAnswer.Unconfirmed or FetchAnswer.Contradicted:
                var wasWhole = _offersWholeLog;
                _offersWholeLog = false;
                return wasWhole;
            case FetchAnswer.Snapshot when answer.Offer is var (snapshot, from):
                _isHolding = MustKeepState(snapshot);
                if (_isHolding)
                    return false;
                if (snapshot.Length > 0 && Core.Staging is null)
                {
                    var size = $"It has {snapshot.Length} bytes.";
                    _host.Announce(LogLevel.InfoLevel, $"the standby {_host.Settings.NodeName} copies a snapshot.", size);
                }

                incarnation.Step(Input.CopyOffered(from, snapshot));
                return true;
            default:
                return false;
        }
    }

    /// <summary>
    /// A snapshot beyond the last cut destroys this replica's part of that cut, and the primary may be lost before there is a later one. So
    /// only the first running replica of a group installs it. The others wait until the site has a cut that they no longer have.
    /// </summary>
    private bool MustKeepState(SnapshotMeta? snapshot) =>
        !incarnation.IsWitness && Core.WantedSnapshot == LogIndex.Zero && _sources.HasSibling && Core.Staging is null
        && OwnPosition is { } position && Progress().Has(position) && !(snapshot?.Id.Index.Value <= position.Index);

    /// <summary>Handles an answer from another group or epoch. Returns true if its sender is worth asking again.</summary>
    private bool OnOtherGroup(FetchedEntries answer)
    {
        var (own, ancestry) = (Core.Group, answer.Ancestry);
        var copiedTables = _host.CopiedTables.Group == own ? _host.CopiedTables.Index : 0;
        var committed = Math.Max(LogIndex.Max(Core.CopiedIndex, stateAt() ?? default).Value, copiedTables);
        var report = SurvivorReports.Of(Core, _host) with { CommitIndex = committed };
        var consent = DiscardFacts.ConsentFor(_host, own, report);
        var verdict = DiscardRule.Decide(DiscardFacts.LogOf(_host, report, incarnation), answer.Group, ancestry, consent);
        if (verdict.Reason == DiscardReason.OtherGroup)
        {
            OnConflict(
                $"The primary's group is {answer.Group}, but this replica has the data of {own}. The primary was bootstrapped again or "
                + "restored. If that was a mistake, this site has the data: promote it. Otherwise wipe this node's storage.");
        }
        else if (verdict.Reason == DiscardReason.NoSuccessor)
        {
            if (own.Succeeds(answer.Group) && !_sources.IsFromSibling)
            {
                OnConflict(
                    $"The primary's group is {answer.Group}, but this replica has the data of its successor {own}, perhaps the last copy. "
                    + "Copy its storage if you need that data. Then wipe this node.");
            }
        }
        else if (MustKeepState(snapshot: null))
        {
            _isHolding = true;
            return true;
        }
        else if (verdict.Discards)
        {
            // No answer that is already in the mailbox may extend the log that was compared.
            _request = null;
            _sources.Drop();
            _host.Me.Tell(new FollowSuccessor(answer.Group, verdict.Reason == DiscardReason.GivenUp ? null : committed), _host.Me);
        }
        else if (verdict.Explanation is { } reason && !MayGetEventsSoon(verdict))
        {
            OnConflict(
                $"The primary's group was recovered up to index {ancestry!.NearestFork(own)!.Gap.After}, and this replica keeps its "
                + $"entries up to {Core.LastEntry.Index}. {reason} Copy its storage if you need that data. Then call SiteClient.Rejoin, "
                + "which discards it.");
        }

        return false;
    }

    /// <summary>A new member of the successor lacks events while it copies them, and another member may answer that has all.</summary>
    private bool MayGetEventsSoon(DiscardVerdict verdict) =>
        verdict.Reason == DiscardReason.AwaitsEvents && _host.Clock - (_awaitsEventsSince ??= _host.Clock) < _host.SiteSettings.Timeout;

    /// <summary>True if the answer's sender lacks entries that this replica has copied. Its snapshot would overwrite them.</summary>
    private bool RejectsHistoryOf(FetchedEntries answer)
    {
        if ((Core.FindConflict(answer.Committed) ?? (answer.Offer is var (snapshot, _) ? Core.FindConflict(snapshot) : null)) is null)
            return false;

        // A sibling without a connection may be the one that the primary contradicts, and reports that itself.
        if (answer.IsConnected)
            OnOtherHistory();
        return true;
    }

    private void OnOtherHistory() => OnConflict(
        $"The primary has another entry at index {LogIndex.Max(Core.CopiedIndex, CutEntry.Id.Index)} or before than it had committed "
        + "there, so its storage has gone back to an earlier state. Promote this site to keep the lost commands, or wipe all its nodes at "
        + "once.",
        isOtherHistory: true);

    private void OnConflict(string conflict, bool isOtherHistory = false)
    {
        if (_conflict is null)
            _host.Announce(LogLevel.ErrorLevel, $"the standby {_host.Settings.NodeName} has stopped following.", conflict);
        (_conflict, _hasOtherHistory) = (conflict, isOtherHistory);
    }
}
