using Akka.Smr.Model.Settings;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Tables;
using Akka.Smr.Runtime.Heaps;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Replicas.Disks;

/// <summary>
/// Keeps a replica within its share of the <see cref="MemoryBudget"/>. It counts the log, and the state that only the snapshot in progress
/// still holds, such as the slices that a split has moved away. With enough memory, it sends no message.
/// </summary>
internal sealed class MemoryShare : ReplicaComponent
{
    private readonly IReplicaIncarnation _incarnation;
    private readonly ReplicaSnapshots _snapshots;
    private readonly ReplicaTables _tables;
    private readonly MemoryHealth _memory;
    private readonly TableMemory _tableMemory;
    private readonly ReplicaTimer _applyTimer;
    private readonly LogAccount _account;

    // Null if the group's settings limit its log.
    private readonly MemoryBudget? _budget;

    private (bool IsTaking, LogIndex After) _snapshot;
    private long _reportedBytes;
    private long _share = long.MaxValue;
    private (long? Log, long? Tail) _limits;

    // The greatest size of the state since the start of the snapshot in progress, and the part of it that has been removed.
    private long _peakStateBytes;
    private long _heldBytes;

    public MemoryShare(IReplicaIncarnation incarnation, ReplicaSnapshots snapshots, ReplicaTables tables)
    {
        var system = incarnation.Host.Context.System;
        (_incarnation, _snapshots, _tables) = (incarnation, snapshots, tables);
        _memory = incarnation.Host.Health.Storage.Memory;
        _tableMemory = TableMemory.Of(system);
        _applyTimer = new ReplicaTimer(incarnation, Apply);
        _account = new LogAccount(new ReplicaTimer(incarnation, () => Report(keepsShare: _snapshot.IsTaking)).Post);
        _budget = MemoryDefaults.Current.HasDefaultLog(Settings) ? NodeHeap.Of(system).Budget : null;
    }

    private GroupSettings Settings => _incarnation.Host.Settings;

    private long Bytes => _incarnation.Core.LogBytes + _heldBytes;

    public override void Stop() => _budget?.Report(_account, bytes: 0, snapshotBytes: 0);

    /// <summary>Called after each step of the core.</summary>
    public void Check()
    {
        if (_incarnation.HasEnded)
            return;
        var snapshot = (_snapshots.IsTaking, _incarnation.Core.SnapshotId.Index);
        var hasChanged = snapshot != _snapshot;
        var isContinuing = snapshot.IsTaking && !hasChanged;
        var stateBytes = _memory.Retained?.Bytes ?? 0;
        _snapshot = snapshot;
        _peakStateBytes = isContinuing ? Math.Max(_peakStateBytes, stateBytes) : stateBytes;
        _heldBytes = _peakStateBytes - stateBytes;
        if (hasChanged || Math.Abs(Bytes - _reportedBytes) >= MemoryBudget.StepBytes)
            Report(keepsShare: isContinuing);
    }

    /// <param name="keepsShare">True during a snapshot. A smaller share would free nothing then, and only make commands wait.</param>
    private void Report(bool keepsShare)
    {
        _reportedBytes = Bytes;
        var counted = _reportedBytes < MemoryBudget.StepBytes ? 0 : _reportedBytes;
        var share = _budget?.Report(_account, counted, _incarnation.Core.SnapshotBytes) ?? long.MaxValue;
        _share = keepsShare ? Math.Max(_share, share) : share;

        // Commands wait at twice the log's limit, so the held bytes count half.
        var ofTables = _tables.AreInUse ? _tableMemory.LogBytes(Settings) : null;
        var log = Math.Min(Math.Max(1, _share - (_heldBytes / 2)), ofTables ?? long.MaxValue);
        var limits = (IfBinding(log), IfBinding(_share / 2));
        if (limits == _limits)
            return;
        _limits = limits;
        _applyTimer.Post();
    }

    private long? IfBinding(long limit) => limit < Settings.Raft.MaxLogBytes ? limit : null;

    private void Apply()
    {
        _incarnation.Step(Input.TailShareChanged(_limits.Tail));
        _incarnation.Step(Input.LogShareChanged(_limits.Log));
    }
}
