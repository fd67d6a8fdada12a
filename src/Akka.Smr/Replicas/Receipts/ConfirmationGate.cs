using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Feeds;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Replicas.Tables;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Replicas.Receipts;

/// <summary>
/// Holds back snapshots and cuts until receipts have confirmed the results in them. A snapshot's data is already stored by then, but it
/// replaces nothing until the journal refers to it.
/// </summary>
internal sealed class ConfirmationGate(
    IReplicaIncarnation incarnation, IActorRef store, ReplicaFeed feed, ReplicaSnapshots snapshots, ReplicaTables tables,
    ReceiptWriter writer, CommandHandler requests) : ReplicaComponent
{
    private const int MaxWaiters = 256;

    private readonly List<(LogIndex Index, Action<LogIndex?> Then)> _waiters = [];
    private SnapshotMeta? _snapshot;
    private LogIndex _applied;
    private LogIndex _confirmed;

    // A validator's log has no receipts. Its source confirms the results instead.
    private readonly bool _hasSource = incarnation.Host.Settings.ExternalOrder is not null;

    /// <summary>True if a stored snapshot or a checkpoint of tables is waiting for a receipt.</summary>
    public bool HoldsSnapshot => _snapshot is not null || tables.HoldsCheckpoint;

    public override void Register(ComponentRoutes routes) =>
        routes.From<SnapshotStored>(store, stored => OnSnapshotStored(stored.Snapshot));

    /// <summary>Handles the state machine's progress.</summary>
    public void OnApplied(EntriesApplied applied)
    {
        if (applied.IsRestored)
            DropSnapshot("A snapshot is being installed.");
        _applied = applied.UpTo;

        // Changed results count only once their acceptance is committed.
        if (!(applied.IsAccepting || _hasSource) || applied.IsRestored)
            _confirmed = applied.Confirmed;
        requests.Queries.Unconfirmed.OnConfirmed(_confirmed, applied.IsRestored);
        feed.OnUpdate(applied, _confirmed);
        tables.OnApplied(applied, _confirmed);
        OnVerified(applied.Verified);
        Release();
    }

    /// <summary>Handles the confirmation of applied results by the source of an <see cref="ExternalOrder"/>.</summary>
    public void OnConfirmedBySource(LogIndex index)
    {
        _confirmed = index;
        requests.Queries.Unconfirmed.OnConfirmed(index, isRestored: false);
        feed.OnConfirmed(index);
        tables.OnConfirmed(index);
        Release();
    }

    /// <summary>Releases a checkpoint and its events early. A cut must contain the receipts, so it waits until they are applied.</summary>
    public void OnVerified(LogIndex index)
    {
        if (index <= _confirmed)
            return;
        feed.OnConfirmed(index);
        tables.OnConfirmed(index);
    }

    /// <summary>
    /// Calls back with an index up to which the log contains the receipts for all entries up to the given one, or with null if this replica
    /// cannot tell.
    /// </summary>
    public void WhenConfirmed(LogIndex? index, Action<LogIndex?> then)
    {
        writer.Hurry();
        if (index is not { } last || incarnation.Core.IsDiverged || _waiters.Count >= MaxWaiters)
            then(null);
        else if (last <= _confirmed)
            then(_applied);
        else
            _waiters.Add((last, then));
    }

    /// <summary>
    /// Calls back with the receipts that follow a committed entry and cover entries up to it, once all are applied. The argument is null if
    /// this replica cannot provide them.
    /// </summary>
    public void CollectReceipts(LogIndex last, Action<Entry[]?> then)
    {
        // Without receipts, there is no reason to wait for the state machine.
        if ((requests.Switch.IsOn && _confirmed == _applied) || incarnation.Host.Settings.DigestIntervalEntries == 0)
        {
            then([]);
            return;
        }

        WhenConfirmed(last, index => then(index is { } applied && incarnation.Core.LogBase.Index <= last
            ? [.. Receipt.After(last, incarnation.Core.Read(last.Next, applied, int.MaxValue).ToArray())]
            : null));
    }

    /// <summary>Discards everything that is waiting, because the state has diverged.</summary>
    public void DropAll()
    {
        DropSnapshot("The state has diverged from the results in the log.");
        foreach (var (_, then) in _waiters)
            then(null);
        _waiters.Clear();
    }

    private void Release()
    {
        if (_snapshot is { } snapshot && snapshot.Id.Index <= _confirmed)
        {
            _snapshot = null;
            feed.SnapshotStored(snapshot);
        }

        while (_waiters.Count > 0 && _waiters[0] is var (index, then) && index <= _confirmed)
        {
            _waiters.RemoveAt(0);
            then(_applied);
        }
    }

    /// <summary>Handles a snapshot that the store has completed.</summary>
    private void OnSnapshotStored(SnapshotMeta snapshot)
    {
        if (snapshot.Id.Index <= _confirmed)
        {
            feed.SnapshotStored(snapshot);
            return;
        }

        _snapshot = snapshot;
        incarnation.Step(Input.SnapshotAwaitsEntries());
    }

    private void DropSnapshot(string reason)
    {
        if (_snapshot is not { } snapshot)
            return;
        _snapshot = null;
        snapshots.OnNotStored(new SnapshotNotStored(snapshot.Id, reason));
    }
}
