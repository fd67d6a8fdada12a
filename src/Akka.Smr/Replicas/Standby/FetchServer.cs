using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Compressing;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Replicas.Backups;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Replicas.Standby;

/// <summary>
/// Serves this replica's committed entries and its snapshot to standby replicas. A member serves the other site, and a standby replica
/// serves its own. The requester drives every transfer and has one request in flight, so a slow link queues nothing here.
/// </summary>
internal sealed class FetchServer(
    IReplicaIncarnation incarnation, StandbyFollower follower, ReplicaSnapshots snapshots, IActorRef store, LogRetention retention)
    : ReplicaComponent
{
    private const int MaxRequesters = 128;

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly SiteContext _site = SiteContext.Of(incarnation.Host.Context.System);
    private readonly List<Requester> _requesters = [];
    private string? _loggedRefusal;
    private int _held;

    /// <summary>True if a running sibling keeps the last cut, which this replica has passed. A promotion would go back to it.</summary>
    public bool IsAheadOfSibling => follower.IsCopy && _requesters.Exists(one => one.Request is { IsSibling: true, Staging: null }
        && _host.Clock - one.ArrivedAt < _host.SiteSettings.Timeout && follower.HasPassedCutOf(one.Request.After.Index));

    private LogIndex Committed => follower.IsCopy ? incarnation.Core.CopiedIndex : incarnation.Core.CommitIndex;

    private ReplicaTimer RetentionTimer => field ??= new(incarnation, Retain);

    public override void Register(ComponentRoutes routes)
    {
        routes.On<FetchEntries>(OnRequest);
        snapshots.TransferEnded += OnSnapshotSent;
    }

    public override GroupStatus AddStatus(GroupStatus status) =>
        status with { VersionWarning = status.VersionWarning ?? _host.SiteVersionWarning ?? DescribeRefusedStandby() };

    /// <summary>Answers the held requests for which there are entries now. Called after each step of the core.</summary>
    public void Check()
    {
        if (_held == 0)
            return;
        foreach (var requester in _requesters)
        {
            if (requester.IsHeld && Committed > requester.Request.After.Index)
                Answer(requester);
        }
    }

    private void OnRequest(FetchEntries request)
    {
        var isSafe = IsSafeToAnswer();
        if (!isSafe && _host.SiteVersionWarning is null && DescribeRefusedStandby() is { } refusal && refusal != _loggedRefusal)
            _host.Announce(LogLevel.WarningLevel, _loggedRefusal = refusal);
        var isAvailable = !incarnation.IsWitness && _host.IsFollowed && isSafe
            && (request.IsSibling ? follower.IsCopy : incarnation.Leader is not null && incarnation.OwnGroup != default);
        if (!isAvailable || request.Group != incarnation.Core.Group || Find(request) is not { } requester)
        {
            var kind = isAvailable && request.Group != incarnation.Core.Group ? FetchAnswer.Described : FetchAnswer.Unavailable;
            var answer = Describe(request.Id, kind, _host.Clock);
            _host.Sender.Tell(answer with { Ancestry = kind == FetchAnswer.Described ? AncestryFor(request) : null }, _host.Me);
            return;
        }

        Release(requester);
        (requester.Request, requester.ReplyTo, requester.ArrivedAt) = (request, _host.Sender, _host.Clock);
        if (!request.IsSibling)
            MessageCompressor.Of(_host.Context.System).MarkDistant(_host.Sender.Path.Address);
        Serve(requester);
        Retain();
    }

    /// <summary>
    /// Returns false if the requester may be outdated. It could not read entries and snapshots, and the description of a successor would
    /// make it give up its log. A request rarely precedes its node's first hello, and is repeated.
    /// </summary>
    private bool IsSafeToAnswer()
    {
        var node = _host.Sender.Path.Address.ToString();
        return !_site.AwaitsLevelOf(node) && !_site.CannotRead(node, incarnation.RequiredLevel);
    }

    /// <summary>Never returns null, or the requester would judge by the last gap alone.</summary>
    private LogAncestry AncestryFor(FetchEntries request)
    {
        var held = request.Group == default ? request.Holds : request.Group;
        return incarnation.Core.Group.Succeeds(held) ? incarnation.Ancestry.For(held) : incarnation.Ancestry with { Forks = [] };
    }

    private string? DescribeRefusedStandby() =>
        _host.StandbyNodes.FirstOrDefault(node => _site.CannotRead(node.Address, incarnation.RequiredLevel)) is { } refused
            ? FeatureLevels.RefusalOf(refused.Name, _site.LevelSupportedBy(refused.Address)!.Value, incarnation.RequiredLevel)
            : null;

    /// <summary>Lets a failed transfer start again. A complete one is remembered while the requester copies its tables.</summary>
    private void OnSnapshotSent(SnapshotSent sent)
    {
        if (!sent.Succeeded && _requesters.Find(one => one.Request.From.Member == sent.To && one.Sending == sent.Transfer) is { } failed)
            failed.Sending = null;
    }

    private Requester? Find(FetchEntries request)
    {
        if (_requesters.Find(known => known.Request.From == request.From) is { } requester)
            return requester;
        if (_requesters.Count >= MaxRequesters)
            return null;
        _requesters.Add(new Requester { Request = request, ReplyTo = _host.Sender });
        return _requesters[^1];
    }

    private void Serve(Requester requester)
    {
        var (request, core) = (requester.Request, incarnation.Core);
        if ((request.MinSnapshot is not null || request.After.Index < core.LogBase.Index) && !ContradictsCut(request))
        {
            Offer(requester);
            return;
        }

        requester.Sending = null;
        if (IsContradicted(request) || (Committed > request.After.Index && request.MaxBytes > 0))
        {
            Answer(requester);
        }
        else
        {
            (requester.IsHeld, _held) = (true, _held + 1);
            requester.HoldTimer ??= new(incarnation, () => Answer(requester));
            requester.HoldTimer.Start(_host.SiteSettings.HeartbeatInterval);
        }
    }

    private void Answer(Requester requester)
    {
        Release(requester);
        var (core, previous) = (incarnation.Core, requester.Request.After);
        var isContradicted = IsContradicted(requester.Request);
        if (isContradicted || previous.Index > Committed || previous.Index < core.LogBase.Index)
        {
            Send(requester, Describe(requester, isContradicted ? FetchAnswer.Contradicted : FetchAnswer.Unconfirmed));
            return;
        }

        var answer = Describe(requester, FetchAnswer.Entries);
        for (var (room, hasMore) = ((long)requester.Request.MaxBytes, true); hasMore;)
        {
            var entries = room > 0 ? Frame(previous.Index.Next, ref room) : default;
            var last = entries.IsEmpty ? previous : entries.Span[^1].Id;
            hasMore = room > 0 && last.Index < Committed;
            Send(requester, answer with { Previous = previous, Entries = entries, HasMore = hasMore });
            previous = last;
        }
    }

    private bool IsContradicted(FetchEntries request) => ContradictsCut(request)
        || (request.After.Index <= Committed && incarnation.Core.IdAt(request.After.Index) is { } own
            && (own != request.After || incarnation.Core.ClusterTimeTicksAt(own.Index) != request.AfterTime));

    /// <summary>A requester that lags may share its whole log with a primary that has lost later entries, which its site has.</summary>
    private bool ContradictsCut(FetchEntries request) => request.Cut != default && incarnation.Core.FindConflict(request.Cut) is not null;

    /// <summary>Returns as many entries as an append may have, and at least one if there is any.</summary>
    private ReadOnlyMemory<Entry> Frame(LogIndex first, ref long room)
    {
        var entries = incarnation.Core.Read(first, Committed, _host.Settings.Raft.MaxAppendEntries);
        var (count, bytes) = (0, 0L);
        while (count < entries.Length && (count == 0 || bytes + entries.Span[count].Size <= _host.Settings.Raft.MaxAppendBytes))
            bytes += entries.Span[count++].Size;
        room -= bytes;
        return entries[..count];
    }

    private void Offer(Requester requester)
    {
        var (request, latest) = (requester.Request, snapshots.Latest);

        // Once the keys have returned to memory, the key file is deleted, and the requester could never finish copying it.
        if (request.Staging is { } staging && staging == requester.Sending
            && !(TableMarker.Is(staging) && latest is not null && !TableMarker.Is(latest)))
        {
            Send(requester, Describe(requester, FetchAnswer.Described));
            return;
        }

        requester.Sending = null;
        if (latest is null || latest.Id.Index.Value < (request.MinSnapshot ?? request.After.Index.Next.Value))
        {
            Send(requester, Describe(requester, FetchAnswer.Described));
            incarnation.Step(Input.SnapshotWanted());
        }
        else if (request.Staging == latest.Transfer)
        {
            requester.Sending = latest.Transfer;
            var name = requester.ReplyTo.Path.Address.ToString();
            store.Tell(new SendSnapshotTo(request.From, requester.ReplyTo, latest) { PeerName = name }, _host.Me);
            Send(requester, Describe(requester, FetchAnswer.Described));
        }
        else
        {
            Send(requester, Describe(requester, FetchAnswer.Snapshot) with { Offer = (latest, incarnation.Self) });
        }
    }

    /// <summary>Forgets the requesters that have been silent for too long, and keeps the entries that the others lack.</summary>
    private void Retain()
    {
        var (settings, core) = (_host.SiteSettings, incarnation.Core);
        var keepFor = settings.RetainFor > settings.Timeout ? settings.RetainFor : settings.Timeout;
        _requesters.RemoveAll(requester => !requester.IsHeld && _host.Clock - requester.ArrivedAt >= keepFor);
        var retained = _requesters.Select(static requester => requester.Sending?.Id.Index ?? requester.Request.After.Index)
            .Where(index => index >= core.LogBase.Index).Select(static index => (LogIndex?)index).Min();
        if (_requesters.Count > 0 && !RetentionTimer.IsActive)
            RetentionTimer.Start(keepFor / 4);
        retention.KeepForStandby(retained);
    }

    private void Release(Requester requester)
    {
        if (!requester.IsHeld)
            return;
        (requester.IsHeld, _held) = (false, _held - 1);
        requester.HoldTimer?.Cancel();
    }

    private FetchedEntries Describe(Requester requester, FetchAnswer kind) => Describe(requester.Request.Id, kind, requester.ArrivedAt);

    private FetchedEntries Describe(long id, FetchAnswer kind, TimeSpan arrivedAt) => new(id, kind, incarnation.Core.Group)
    {
        PrimaryIndex = follower.IsCopy ? follower.Lag.PrimaryIndex : Committed.Value,
        Committed = incarnation.Core.LastCommitted,
        Term = incarnation.Core.Term,
        ObservedAfter = (follower.IsCopy ? follower.Lag.ObservedAt : _host.Clock) - arrivedAt,
        IsConnected = !follower.IsCopy || follower.IsConnected,
    };

    private void Send(Requester requester, FetchedEntries answer)
    {
        if (requester.Request.IsSibling || answer.Entries.IsEmpty)
            requester.ReplyTo.Tell(answer, _host.Me);
        else
            MessageCompressor.Of(_host.Context.System).TellCompressed(requester.ReplyTo, answer, _host.Me);
    }

    /// <summary>A standby replica and its last request.</summary>
    private sealed class Requester
    {
        public required FetchEntries Request { get; set; }

        public required IActorRef ReplyTo { get; set; }

        public TimeSpan ArrivedAt { get; set; }

        public bool IsHeld { get; set; }

        /// <summary>Runs while the request is held.</summary>
        public ReplicaTimer? HoldTimer { get; set; }

        /// <summary>The snapshot that it is being sent, or was sent last.</summary>
        public TransferId? Sending { get; set; }
    }
}
