using Akka.Actor;
using Akka.Event;
using Akka.Smr.Observability;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Tables;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replicas.Durability;

/// <summary>
/// Coordinates the snapshots of one incarnation between the state machine, the store and peers. Snapshot data bypasses the core.
/// </summary>
internal sealed class ReplicaSnapshots(
    IReplicaIncarnation incarnation, SnapshotMeta? latest, IActorRef store, IActorRef machine, IRecordWriter recorder,
    MembershipStatus membership,
    QueryHandler queries) : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;
    private readonly List<(Action<AdministrationDone> Reply, LogIndex Index, TimeSpan Since)> _requesters = [];
    private readonly SnapshotPacer _pacer = new(incarnation, store, machine);
    private readonly TableMemory _memory = TableMemory.Of(incarnation.Host.Context.System);

    // The snapshot that the journal refers to.
    private SnapshotMeta? _durable = latest;
    private EntryId _taking;
    private TimeSpan _takingSince;

    // The snapshot that a peer has last offered, and that peer's name.
    private (EntryId Id, string? From) _offered;

    /// <summary>Raised when a transfer to a peer has ended, before the core learns of it.</summary>
    public event Action<SnapshotSent>? TransferEnded;

    /// <summary>The latest durable snapshot; the group's initial snapshot if there is no other.</summary>
    public SnapshotMeta? Latest => _durable;

    /// <summary>The snapshots from which historical states can be rebuilt.</summary>
    public KeptSnapshots Kept { get; } = new(incarnation.Host.Settings, latest);

    /// <summary>The snapshots that running backups read. They are not deleted.</summary>
    public List<SnapshotMeta> Pinned { get; } = [];

    /// <summary>True if a request for a snapshot has not been answered yet.</summary>
    public bool HasRequesters => _requesters.Count > 0;

    /// <summary>True from the start of a local snapshot until the journal refers to it.</summary>
    public bool IsTaking => _taking != default;

    /// <summary>The size of the last checkpoint of tables, for which a snapshot is only a marker; zero before the first.</summary>
    public long CheckpointBytes { get; set; }

    private TimeSpan LongestWait => HasRequesters ? _host.PreciseClock - _requesters[0].Since : TimeSpan.Zero;

    public override void Register(ComponentRoutes routes)
    {
        routes.On<DemandSnapshot>(_ => OnSnapshotRequested(), when: static request => request.PurgeUpTo is null);
        routes.On<SnapshotChunk>(chunk => Forward(chunk, chunk.Group, chunk.From, chunk.To));
        routes.On<SnapshotChunkReceived>(received => Forward(received, received.Group, received.From, received.To));
        routes.From<SnapshotProgressed>(store, progress => _pacer.OnProgress(progress, LongestWait));
        routes.From<SnapshotNotStored>(store, OnNotStored);
        routes.From<SnapshotSent>(store, OnSent);
    }

    public override void OnStarted() => UpdateThreshold();

    public override void Stop() => ReplyToRequesters(new AdministrationDone(false, false, "The replica has stopped.", null));

    /// <summary>Executes a snapshot effect of the core.</summary>
    public void Execute(in Effect effect)
    {
        switch (effect.Kind)
        {
            case EffectKind.TakeSnapshot:
                (_taking, _takingSince) = (effect.Snapshot.Id, _host.PreciseClock);
                _pacer.Begin(effect.Snapshot);
                machine.Tell(
                    new TakeSnapshot(effect.Snapshot, store)
                    {
                        FormatVersion = PayloadFormatVersion.Fourth,
                        IsOptional = effect.IsOptional,
                    },
                    _host.Me);
                break;
            case EffectKind.InstallSnapshot:
                Install(effect.Snapshot);
                break;
            case EffectKind.SendSnapshot:
                if (_host.Peers.ReplicaOf(effect.To) is { } peer)
                    store.Tell(
                        new SendSnapshotTo(effect.To, peer, effect.Snapshot) { PeerName = _host.Peers.NameOf(effect.To.Member) }, _host.Me);
                else
                    _host.Me.Tell(new SnapshotSent(effect.To.Member, effect.Snapshot.Transfer, false), store);
                break;
            case EffectKind.CancelSnapshot:
                store.Tell(new CancelSnapshotTo(effect.To, effect.Transfer), _host.Me);
                break;
            case EffectKind.StageSnapshot:
                _offered = (effect.Snapshot.Id, _host.Peers.NameOf(effect.To.Member));
                store.Tell(new StageSnapshotFrom(effect.To, effect.Snapshot), _host.Me);
                break;
            case EffectKind.Compact:
                recorder.Trim(effect.Index);
                DeleteOlder();
                break;
            default:
                throw new InvalidOperationException($"The replica cannot execute the effect {effect.Kind}.");
        }
    }

    /// <summary>Ends a transfer to the former address of a peer.</summary>
    public void OnPeerMoved(Identity peer, Address address)
    {
        if (incarnation.Role == RoleKind.Leader)
            store.Tell(new PeerMoved(peer, address), _host.Me);
    }

    /// <summary>Deletes the snapshots that a newer one has made unnecessary. A repair keeps all until it ends.</summary>
    public void DeleteOlder()
    {
        Kept.DropBefore(incarnation.Core.LogBase.Index);
        if (_durable is { Length: > 0 } kept && !incarnation.Core.IsRepairing)
            store.Tell(new DeleteSnapshotsBelow(kept) { Spared = [.. Kept.Older.Concat(Pinned).Select(SnapshotName.Of)] }, _host.Me);
    }

    /// <summary>Asks the core for a snapshot with an input, and replies once a durable one covers this index.</summary>
    public void TakeFor(Action<AdministrationDone> reply, LogIndex index, in Input request)
    {
        if (index <= incarnation.Core.SnapshotId.Index)
        {
            reply(new AdministrationDone(true, false, "", null));
            return;
        }

        _requesters.Add((reply, index, _host.PreciseClock));
        incarnation.Step(request);
    }

    /// <summary>Tells the core if the size of the last snapshot, or the use of the heap, has changed its threshold.</summary>
    public void UpdateThreshold()
    {
        var isLowOnMemory = _host.Health.Storage.Memory.IsLow;
        var bytes = SnapshotProportion.AfterBytes(_host.Settings, _memory.Defaults, incarnation.Core.SnapshotBytes, isLowOnMemory);
        if (bytes != incarnation.Core.SnapshotAfterBytes)
            incarnation.Step(Input.SnapshotThresholdChanged(bytes));
    }

    public void OnJournalGrown(JournalGrown grown)
    {
        if (SnapshotProportion.IsDue(_host.Settings, grown, Math.Max(_durable?.Length ?? 0, CheckpointBytes)))
            incarnation.Step(Input.RoutineSnapshotWanted());
    }

    public void OnNotStored(SnapshotNotStored failed)
    {
        // Ignore the failure of a snapshot that a newer, installed snapshot has superseded.
        if (failed.Id != _taking)
            return;
        _taking = default;
        if (failed.Reason != _host.Health.SnapshotFault)
            _host.Log.Warning(
                "Group {0}: could not take a snapshot at {1}, so the log keeps growing: {2}",
                _host.Settings.Name,
                failed.Id,
                failed.Reason);
        _host.Health.SnapshotFault = failed.Reason;
        _host.Publish(new SmrSnapshotFailed(_host.Settings.Name, failed.Id.Index.Value, failed.Reason));
        ReplyToRequesters(new AdministrationDone(false, false, failed.Reason, null));
        incarnation.Step(Input.SnapshotNotTaken());
    }

    /// <summary>Records that the journal now refers to this snapshot, which may be the group's initial one.</summary>
    public void OnDurable(SnapshotMeta snapshot)
    {
        _durable = snapshot;
        Kept.Add(snapshot);
        membership.OnBootstrapDurable();
        if (snapshot.Length == 0)
            return;
        _host.Health.SnapshotFault = null;
        if (snapshot.Id == _taking)
        {
            _taking = default;
            _host.Metrics.SnapshotTaken(snapshot.Length, _host.PreciseClock - _takingSince);
            _host.Publish(new SmrSnapshotTaken(_host.Settings.Name, snapshot.Id.Index.Value, snapshot.Length));
        }
        else if (snapshot.Id.Index > _taking.Index)
        {
            // The snapshot in progress is superseded, so its failure no longer matters.
            _taking = default;
        }

        foreach (var (reply, _, _) in _requesters.Where(waiting => waiting.Index <= snapshot.Id.Index))
            reply(new AdministrationDone(true, false, "", null));
        _requesters.RemoveAll(waiting => waiting.Index <= snapshot.Id.Index);
    }

    public void ReplyToRequesters(AdministrationDone answer)
    {
        foreach (var (reply, _, _) in _requesters)
            reply(answer);
        _requesters.Clear();
    }

    /// <summary>Forwards a peer's snapshot piece or acknowledgement to the store.</summary>
    private void Forward(ISmrMessage message, GroupId group, Identity from, Identity to)
    {
        if (group != incarnation.Core.Group || to != incarnation.Self)
        {
            _host.Metrics.Drop("foreign-snapshot");
            return;
        }

        if (incarnation.AdmitSender(from))
            store.Tell(new FromPeer(_host.Sender, message), _host.Me);
    }

    /// <summary>Handles an operator's request to take a snapshot now.</summary>
    private void OnSnapshotRequested()
    {
        var requester = _host.Sender;
        TakeFor(answer => requester.Tell(answer, _host.Me), incarnation.Core.AppliedIndex, Input.PacedSnapshotWanted());
    }

    /// <summary>Handles the end of a snapshot transfer to a peer, successful or not.</summary>
    private void OnSent(SnapshotSent sent)
    {
        TransferEnded?.Invoke(sent);

        // Report the corruption first, or the same bytes would be offered again.
        if (sent.IsDamaged)
            incarnation.Step(Input.SnapshotDamaged(sent.Transfer));
        incarnation.Step(Input.SnapshotSendEnded(sent.To, sent.Transfer, sent.Succeeded));
    }

    private void Install(SnapshotMeta snapshot)
    {
        machine.Tell(new RestoreSnapshot(snapshot, store), _host.Me);
        queries.OnEntriesDispatched(snapshot.Id.Index);
        if (_offered.From is null || _offered.Id != snapshot.Id)
            return;
        _host.Metrics.SnapshotInstalled();
        _host.Announce(
            LogLevel.InfoLevel,
            $"member {_host.Settings.NodeName} installs a snapshot from {_offered.From}.",
            $"It covers the entries up to {snapshot.Id.Index.Value}, and has {snapshot.Length} bytes.");
        _offered = default;
    }
}
