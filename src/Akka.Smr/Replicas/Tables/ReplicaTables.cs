using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Feeds;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Replicas.Tables;

/// <summary>
/// Connects a state machine whose state is on disk to its <see cref="TablesActor"/>. It holds back a checkpoint until its results are
/// confirmed and its events stored, and a received snapshot until its rows are copied.
/// </summary>
internal sealed class ReplicaTables(
    IReplicaIncarnation incarnation, string name, IActorRef machine, IActorRef store, ReplicaFeed feed, ReplicaSnapshots snapshots)
    : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;
    private IActorRef? _actor;
    private TableCheckpoint? _checkpoint;

    // Identifies the request to store the events of that checkpoint.
    private SnapshotMeta? _storing;

    // The received marker whose rows are not copied yet.
    private TransferId? _offered;
    private LogIndex _confirmed;
    private LogIndex _applied;
    private LogIndex _stateAt;
    private MachineStarted? _started;

    /// <summary>The actor that owns the files. It is created on first use, so a group without tables needs no folder.</summary>
    public IActorRef Actor => _actor ??= _host.Context.Watch(_host.Context.ActorOf(
        TablesActor.Props(_host.Settings, incarnation.Core.Group, incarnation.Self.Storage, isOfReplica: true), name));

    /// <summary>True if the state machine keeps its state or its idempotency keys on disk.</summary>
    public bool AreInUse => _started is { UsesTables: true };

    /// <summary>True if the active version of the state machine keeps its state on disk.</summary>
    public bool HoldState => _started is { UsesTables: true, UsesKeyFile: false };

    /// <summary>True while the replica has no usable state, because it must copy the tables again.</summary>
    public bool AreUnusable { get; private set; }

    /// <summary>True while the tables are being opened, or are ahead of the applied entries.</summary>
    public bool AreLoading => IsInstalling || _stateAt > _applied;

    /// <summary>The index of the checkpoint from which the state was loaded; null while a snapshot is being installed.</summary>
    public LogIndex? StateAt => IsInstalling && !incarnation.IsWitness ? null : _stateAt;

    /// <summary>True while it is unknown how far the tables are ahead of the log. Unusable ones are about to be replaced.</summary>
    public bool AreUnread => StateAt is null && !AreUnusable && _started is not { HasTables: false };

    /// <summary>True if a checkpoint is waiting for a receipt.</summary>
    public bool HoldsCheckpoint => _checkpoint is not null && _storing is null;

    private bool IsInstalling => _applied < incarnation.Core.LogBase.Index || _applied < incarnation.Core.SnapshotId.Index;

    private KeyFileKeeper KeyFile => field ??= new(incarnation, this, snapshots, machine);

    private ReplicaTimer RetryTimer => field ??= new(incarnation, StoreAgain);

    public override void Register(ComponentRoutes routes)
    {
        routes.On<ReadTablePage>(
            request => (AreInUse ? Actor : _actor)?.Tell(request, _host.Sender), when: request => request.Group == incarnation.Core.Group);
        routes.On<ChunksStored>(OnChunksStored, when: stored => feed.IsFrom(_host.Sender) && stored.IsForCheckpoint);
        routes.From<SnapshotStagedHere>(store, staged => OnStaged(staged.Transfer));
        routes.From<OpenTables>(machine, OnOpen);
        routes.From<TableCheckpoint>(machine, OnCheckpoint);
        routes.From<SpillChanges>(machine, spill => Actor.Tell(spill, machine));
        routes.From<DeleteSpill>(machine, obsolete => Actor.Tell(obsolete, machine));
        routes.From<CheckpointAwaitsReceipt>(machine, _ => incarnation.Step(Input.SnapshotAwaitsEntries()));
        routes.From<TablesCopied>(IsFrom, OnCopied);
        routes.From<TablesUnusable>(IsFrom, OnUnusable);
        routes.From<ReplacementCopied>(IsFrom, _ => KeyFile.OnCopied());
        routes.From<TablesFailed>(IsFrom, failed => Fail(failed.Detail, failed.IsCorrupt));
        routes.From<CheckpointWanted>(IsFrom, _ => RequestSnapshot());
        routes.From<GetTableSources>(IsFrom, _ => Actor.Tell(new TableSources(Sources()), _host.Me));
    }

    public void OnMachineStarted(MachineStarted started)
    {
        _started = started;
        if (started.UsesTables)
            KeyFile.OnUsed();
    }

    /// <summary>Handles the state machine's progress, after the feed has got the events up to the confirmed index.</summary>
    public void OnApplied(EntriesApplied applied, LogIndex confirmed)
    {
        (_applied, _confirmed) = (applied.UpTo, confirmed);
        if (applied.IsRestored)
        {
            (_checkpoint, _storing, _stateAt, _host.TableDamage) = (null, null, applied.Checkpoint?.At.Index ?? default, null);
            if (AreUnusable)
                _host.Health.Recover();
            AreUnusable = false;
        }

        ReleaseCheckpoint();
        if (_started is { CanHaveKeyFile: true, UsesTables: false } && _offered is null && !IsInstalling)
            KeyFile.DeleteIfUnreferenced();
        if (_offered?.Id.Index <= applied.UpTo && !incarnation.Core.IsDiverged)
        {
            _offered = null;
            _actor?.Tell(new CancelTableCopy(), _host.Me);
        }
        else if (applied.IsRestored)
        {
            RequestCopy();
        }
    }

    /// <summary>Handles results that are confirmed without further progress, after the feed has got their events.</summary>
    public void OnConfirmed(LogIndex confirmed)
    {
        _confirmed = confirmed;
        ReleaseCheckpoint();
    }

    /// <summary>Ends the incarnation. If the file is corrupt, the next one copies the tables from another member.</summary>
    public void Fail(string detail, bool isCorrupt)
    {
        if (isCorrupt)
            _host.TableDamage = detail;
        incarnation.End(ReplicaFault.DiskFault, $"The tables cannot be used: {detail}");
    }

    /// <summary>Handles a snapshot that has been received whole.</summary>
    private void OnStaged(TransferId snapshot)
    {
        // A promotion relies on the state that the snapshot would replace.
        if (_host.Site.Role == SiteRole.Promoting && incarnation.IsCopy && incarnation.Core.Leader == Identity.None)
            return;

        // A state machine without tables reports that when it is to restore the marker.
        if (!TableMarker.Is(snapshot) || _started is { HasTables: false, CanHaveKeyFile: false })
        {
            incarnation.Step(Input.SnapshotStaged(snapshot));
            return;
        }

        if (_offered is null)
            _host.Announce(LogLevel.InfoLevel, $"member {_host.Settings.NodeName} copies the tables from another member.");
        _offered = snapshot;
        RequestCopy();
    }

    private void OnOpen(OpenTables open)
    {
        KeyFile.OnUsed();
        Actor.Tell(open with { Damage = _host.TableDamage }, machine);
    }

    private void OnCheckpoint(TableCheckpoint checkpoint)
    {
        (_checkpoint, _storing) = (checkpoint, null);
        snapshots.CheckpointBytes = checkpoint.Changes.Bytes + checkpoint.Root.Length;
        if (checkpoint.IsFirst)
            _host.TableDamage = null;
        ReleaseCheckpoint();
    }

    /// <summary>Handles the feed's reply.</summary>
    private void OnChunksStored(ChunksStored stored)
    {
        if (ReferenceEquals(stored.Snapshot, _storing) && stored.Failure is null)
            Write();
        else if (ReferenceEquals(stored.Snapshot, _storing))
            RetryTimer.Start(_host.Settings.JournalRestartInterval);
    }

    private bool IsFrom(IActorRef sender) => sender.Equals(_actor);

    private void RequestSnapshot() => incarnation.Step(Input.SnapshotWanted());

    private void StoreAgain()
    {
        _storing = null;
        ReleaseCheckpoint();
    }

    private void OnCopied(TablesCopied copied)
    {
        if (_offered is not { } snapshot || snapshot.Id.Index.Value > copied.Index)
            return;
        _offered = null;
        incarnation.Step(Input.SnapshotStaged(snapshot));
    }

    private void OnUnusable(TablesUnusable unusable)
    {
        // A snapshot with the keys in it may have made the file unnecessary.
        if (!AreInUse && !IsInstalling)
            return;
        AreUnusable = true;
        if (_started is { HasTables: false })
            KeyFile.AwaitSource(unusable.Cause);
        _host.Health.Report(
            ReplicaFault.DiskFault,
            $"{unusable.Cause} This replica answers no requests until it has copied the tables from another member. If no member has "
            + "them, restore the group from a backup.");

        // Until a source answers, this member may be the only one that can be elected and commit what the sources lack.
        if (unusable.HasSource && incarnation.Role == RoleKind.Leader)
            incarnation.Step(Input.TransferRequested(incarnation.NextNumber(), MemberId.None));
    }

    // A copy would change the side file that an installation is about to adopt.
    private void RequestCopy()
    {
        if (_offered is { } snapshot && !IsInstalling)
            Actor.Tell(new CopyTables(snapshot.Id.Index.Value, incarnation.Core.IsDiverged), _host.Me);
    }

    private void ReleaseCheckpoint()
    {
        if (!HoldsCheckpoint || _checkpoint!.At.Index > _confirmed)
            return;
        if (!feed.IsStarted)
        {
            Write();
            return;
        }

        _storing = SnapshotMeta.Founding(incarnation.Core.Group, incarnation.Core.Configuration!) with { Id = _checkpoint.At };
        feed.Actor.Tell(new StoreChunks(_storing), _host.Me);
    }

    private void Write()
    {
        Actor.Tell(_checkpoint!, machine);
        (_checkpoint, _storing) = (null, null);
    }

    private List<IActorRef> Sources()
    {
        if (incarnation.IsCopy && incarnation.Core.Leader == Identity.None)
            return incarnation.CopySource is { } source ? [source] : [];
        var members = incarnation.Core.Configuration is { } configuration ? configuration.Members.ToArray() : [];
        return [.. members.Where(static member => !member.IsWitness).Select(static member => member.Identity)
            .Prepend(incarnation.Core.Leader).Distinct().Where(member => member != incarnation.Self && member != Identity.None)
            .Select(_host.Peers.ReplicaOf).OfType<IActorRef>()];
    }
}
