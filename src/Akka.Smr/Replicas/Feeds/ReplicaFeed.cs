using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Feeds;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replicas.Feeds;

/// <summary>
/// The event feed of one incarnation. It connects the state machine, which owns the feed's state, to <see cref="FeedActor"/>, which stores
/// and serves the events. That actor is created on the first event or read. On the leader, this class also proposes trims.
/// </summary>
internal sealed class ReplicaFeed(
    IReplicaIncarnation incarnation, string name, IActorRef machine, CommandHandler requests, ReplicaSnapshots snapshots) : ReplicaComponent
{
    private const int MaxPendingChecks = 4096;

    // Schedulers do not accept delays of more than a few weeks.
    private static readonly TimeSpan MaxWait = TimeSpan.FromDays(1);

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly RequestHold _hold = RequestHold.Of(incarnation.Host.Context.System, incarnation.Host.Settings);
    private IActorRef? _actor;
    private FeedState _state = FeedState.Empty;
    private long _trimmedTo;
    private TimeSpan _trimmedAt;
    private LogIndex _appliedUpTo;
    private int _uncounted;
    private long _lastMissing;
    private bool? _takesBundles;
    private string? _warning;

    // The state machine reports the end of a restore before the restored feed, so its report takes effect with the next applied entries.
    private bool _reportedAwaitsBackup;
    private bool _awaitsBackup;

    // Reads that are answered when the state machine has applied a read index, in the order of those indexes.
    private readonly Queue<(LogIndex Index, ServeEvents Reader)> _checks = [];

    // Updates that wait for a receipt, each with the applied indexes before and after it.
    private readonly Queue<(LogIndex After, LogIndex UpTo, FeedUpdated Update)> _unconfirmed = [];
    private LogIndex _reportedUpTo;
    private LogIndex _lastUpdateAt;
    private LogIndex _lastWindowEnd;

    /// <summary>True while it is not yet known which events of the last snapshot are missing on this replica.</summary>
    public bool IsCounting => _uncounted > 0 || (!incarnation.IsWitness && _appliedUpTo < incarnation.Core.SnapshotId.Index);

    /// <summary>Tells whether this replica has all events. A witness has none.</summary>
    public EventCoverage Coverage => IsCounting || incarnation.IsWitness ? EventCoverage.Counting
        : _host.Health.MissingEvents > 0 ? EventCoverage.Missing
        : EventCoverage.Complete;

    /// <summary>The feed's state at the last applied index that the state machine has reported.</summary>
    public FeedState State => _state;

    /// <summary>An index by which all events that this incarnation has erased were erased; zero if it has erased none.</summary>
    public LogIndex LastErasureAt { get; private set; }

    public IActorRef Actor =>
        _actor ??= _host.Context.Watch(_host.Context.ActorOnSameDispatcher(FeedActor.Props(_host.Settings, incarnation.Self), name));

    /// <summary>False if there have been no events and no readers.</summary>
    public bool IsStarted => _actor is not null;

    private ReplicaTimer TrimTimer => field ??= new(incarnation, Trim);

    public override void Register(ComponentRoutes routes)
    {
        routes.On<ReadEvents>(Read);
        routes.From<EventsMissing>(IsFrom, missing => (_host.Health.MissingEvents, _lastMissing) = missing);
        routes.From<EventsCounted>(IsFrom, _ => _uncounted--);
        routes.From<EventWindowStored>(IsFrom, stored => machine.Tell(stored, _host.Me));
        routes.From<EventWindowNotStored>(IsFrom, OnWindowNotStored);
        routes.From<GetPeerReplicas>(IsFrom, _ => SendPeerReplicas());
        routes.On<ChunksStored>(OnChunksStored, when: stored => IsFrom(_host.Sender) && !stored.IsForCheckpoint);
    }

    public override GroupStatus AddStatus(GroupStatus status) =>
        status with { IsCountingEvents = IsCounting, LastMissingEvent = _lastMissing };

    /// <summary>Returns true if the sender is the feed actor.</summary>
    public bool IsFrom(IActorRef sender) => sender.Equals(_actor);

    /// <summary>Returns true if changes up to an index still wait for a receipt.</summary>
    public bool HoldsUpdateUpTo(LogIndex index) => _unconfirmed.TryPeek(out var held) && held.UpTo <= index;

    /// <summary>Keeps the chunks from a number on for backups, even if they are trimmed.</summary>
    public void Pin(long from) => Actor.Tell(new PinChunks(from), _host.Me);

    /// <summary>Handles the state machine's report of whether it awaits a backup.</summary>
    public void OnMachineStarted(MachineStarted started) => _reportedAwaitsBackup = started.AwaitsBackup;

    /// <summary>Handles the state machine's progress. Its changes to the feed are stored and served only once they are confirmed.</summary>
    public void OnUpdate(EntriesApplied applied, LogIndex confirmed)
    {
        if (applied.IsRestored)
            _unconfirmed.Clear();
        if (applied.Feed is { } update)
        {
            if (update.IsRestored && _host.Health.Divergence is not null)
                update = update with { ReplacesDivergedState = true };
            if (_takesBundles ??= ChunkBundle.FitsStoreOf(_host.Context.System, _host.Settings))
                update = update with { AllowsBundles = true };
            if (update.HasErasures)
                LastErasureAt = applied.UpTo;
            _lastWindowEnd = update.WindowEnd ?? _lastWindowEnd;
            _unconfirmed.Enqueue((_reportedUpTo, _lastUpdateAt = applied.UpTo, update));
        }

        _reportedUpTo = applied.UpTo;
        OnConfirmed(confirmed);
    }

    /// <summary>Releases the reported changes up to an index.</summary>
    public void OnConfirmed(LogIndex confirmed)
    {
        while (_unconfirmed.TryPeek(out var next) && next.UpTo <= confirmed)
            OnUpdate(_unconfirmed.Dequeue().Update);
        (_appliedUpTo, _awaitsBackup) = (_unconfirmed.TryPeek(out var held) ? held.After : _reportedUpTo, _reportedAwaitsBackup);
        FinishChecks();
    }

    /// <summary>
    /// Handles a stored snapshot. It refers to chunks and replaces the log from which they could be rebuilt, so it counts as taken only
    /// once those chunks are stored.
    /// </summary>
    public void SnapshotStored(SnapshotMeta snapshot)
    {
        if (_actor is null)
            incarnation.Step(Input.SnapshotTaken(snapshot));
        else
            _actor.Tell(new StoreChunks(snapshot), _host.Me);
    }

    /// <summary>Schedules a trim when this replica becomes the leader.</summary>
    public override void OnLeaderReady() => TrimTimer.Post();

    public override void Stop() => Warn(null);

    private void OnUpdate(FeedUpdated update)
    {
        if (update.IsRestored)
            _uncounted++;
        var mayBeDue = update.Closed.Count > 0 || update.IsRestored || update.State.Subscriptions != _state.Subscriptions;
        _host.Metrics.Feed = _state = update.State;
        Actor.Tell(update with { RootId = incarnation.Forks.RootIdOf(incarnation.Core.Group) }, _host.Me);
        if (!mayBeDue)
            return;
        requests.Admission.Capacity.ArchiveBacklog = FeedArchive.Backlog(_state, _host.Settings.Feed);
        Warn(FeedRetention.Warning(_state, _host.Settings.Feed));
        Trim();
    }

    private void Warn(string? warning)
    {
        if (warning == _warning)
            return;
        _warning = warning;
        NodeWarnings.Of(_host.Context.System).Set(WarningOwner.Group(_host.Settings.Name), nameof(FeedRetention), warning);
        if (warning is not null)
            _host.Log.Warning("Group {0}: {1}", _host.Settings.Name, warning);
    }

    /// <summary>Handles a request for events. A standby cannot confirm that it is current, so it answers probes at once.</summary>
    private void Read(ReadEvents request)
    {
        var isFollowing = incarnation.IsCopy || (incarnation.Leader is not null && incarnation.OwnGroup != default);
        var reader = new ServeEvents(request, _host.Sender, isFollowing);
        if (incarnation.IsWitness || (request.IsOutsideRegions && _host.Settings.Region.Length > 0) || IsHeld(request))
            RefuseRead(reader);
        else if (AwaitsReceipt(reader))
            Check(reader, _lastUpdateAt);
        else if (ErrorReplyFor(request) is not { } errorReply)
            Actor.Tell(reader, _host.Me);
        else if (incarnation.IsCopy && (request.After == ReadEvents.BeyondAnyEvent || errorReply.Kind == EventsAnswer.NotSubscribed))
            reader.ReplyTo.Tell(errorReply, _host.Me);
        else if (reader.IsFollowing && _checks.Count < MaxPendingChecks)
            requests.Queries.WhenCurrent(index => Check(reader, index));
        else
            RefuseRead(reader);
    }

    /// <summary>A request that does not wait is a probe of positions, or comes from a replica that fetches a chunk.</summary>
    private bool IsHeld(ReadEvents request) => request.Wait > TimeSpan.Zero && !request.IgnoresHold && _hold.Holds(RequestHold.EventRead);

    /// <summary>True if a reader near the end of the feed would miss events that are applied, and whose receipt is about to come.</summary>
    private bool AwaitsReceipt(ServeEvents reader) =>
        _unconfirmed.Count > 0 && reader.IsFollowing && _checks.Count < MaxPendingChecks && ErrorReplyFor(reader.Request) is null
        && (reader.Request.After == ReadEvents.FromOldest ? _state.Closed.IsEmpty : reader.Request.After >= _state.Open.First - 1);

    /// <summary>
    /// Returns the error reply for a request, or null. This replica may lag, so the error is final only after it has applied everything
    /// that was committed before the read, and only if the group does not await a backup, which contains the feed.
    /// </summary>
    private EventsPage? ErrorReplyFor(ReadEvents request)
    {
        if (request.ChecksPosition && request.After > _state.Last)
            return new EventsPage(request.Id, EventsAnswer.BeyondEnd, _state.Last + 1, default);
        return request.Subscription.Length > 0 && !_state.Subscriptions.ContainsKey(request.Subscription)
            ? new EventsPage(request.Id, EventsAnswer.NotSubscribed, _state.First, default) { StartsAfterGap = _state.StartsAfterGap }
            : null;
    }

    private void Check(ServeEvents reader, LogIndex? readIndex)
    {
        if (readIndex is { } index)
            _checks.Enqueue((index, reader));
        else
            RefuseRead(reader);
        FinishChecks();
    }

    private void FinishChecks()
    {
        while (_checks.TryPeek(out var check) && check.Index <= _appliedUpTo)
        {
            _checks.Dequeue();
            if (_awaitsBackup)
                RefuseRead(check.Reader);
            else if (ErrorReplyFor(check.Reader.Request) is { } errorReply)
                check.Reader.ReplyTo.Tell(errorReply, _host.Me);
            else
                Actor.Tell(check.Reader, _host.Me);
        }
    }

    private void RefuseRead(ServeEvents reader) =>
        reader.ReplyTo.Tell(new EventsPage(reader.Request.Id, EventsAnswer.NotHere, 0, default), _host.Me);

    private void OnChunksStored(ChunksStored stored)
    {
        if (stored.Failure is { } failure)
            snapshots.OnNotStored(new Storage.Snapshots.SnapshotNotStored(stored.Snapshot.Id, failure));
        else
            incarnation.Step(Input.SnapshotTaken(stored.Snapshot));
    }

    /// <summary>Ends the incarnation if the next window is full too. The state machine has paused, so another member must lead.</summary>
    private void OnWindowNotStored(EventWindowNotStored failed)
    {
        if (failed.WindowEnd < _lastWindowEnd)
            incarnation.End(
                ReplicaFault.DiskFault,
                $"Published events cannot be stored, and no more may wait in memory. Check the snapshot store: {failed.Reason}");
    }

    /// <summary>Sends the other replicas to the feed actor, so that it can fetch missing chunks.</summary>
    private void SendPeerReplicas()
    {
        List<IActorRef> others = incarnation.CopySource is { } source ? [source] : [];
        foreach (var member in incarnation.Core.Configuration is { } configuration ? configuration.Members : [])
        {
            if (member.Identity != incarnation.Self && member.Kind != MemberKind.Witness
                && _host.Peers.ReplicaOf(member.Identity) is { } replica)
                others.Add(replica);
        }

        Actor.Tell(new OtherReplicas(others), _host.Me);
    }

    /// <summary>On the leader, proposes trimming the events that need not be retained, and schedules the next check.</summary>
    private void Trim()
    {
        if (incarnation.Role != RoleKind.Leader || _state.Closed.IsEmpty)
            return;
        var now = incarnation.Core.ClusterTimeAt(_host.Now).Ticks;
        var (upTo, nextCheck) = FeedRetention.Evaluate(_state, _host.Settings.Feed, now);
        if (upTo > 0)
        {
            // A lost proposal is repeated after a delay. Trimming is idempotent.
            nextCheck = _host.Settings.RequestTimeout;
            if (upTo > _trimmedTo || _host.Clock >= _trimmedAt + nextCheck)
            {
                (_trimmedTo, _trimmedAt) = (upTo, _host.Clock);
                Propose(new FeedCommand(FeedAction.Trim, "", upTo));
            }
        }

        if (nextCheck < TimeSpan.MaxValue)
            TrimTimer.Start(nextCheck < MaxWait ? nextCheck : MaxWait);
    }

    private void Propose(FeedCommand feedCommand)
    {
        var command = UserPayload.Encode(_host.Context.System.Serialization, feedCommand, PayloadUse.Request, PayloadFormatVersion.Second);
        requests.Admission.Add(new Proposal(incarnation.NextNumber(), EntryKind.Command, command));
        requests.FlushLater();
    }
}
