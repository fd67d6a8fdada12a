using Akka.Smr.Model.Settings;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Tables;
using Akka.Smr.Runtime.Heaps;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Replicas.Disks;

/// <summary>Keeps a replica within its share of the <see cref="MemoryBudget"/>. With enough memory, it sends no message.</summary>
/// <remarks>
/// The slices that a shard has handed over reduce its share until a snapshot without them is durable. A snapshot in progress still holds
/// them, and a restart would load them beside the copy of the shard that has taken them.
/// </remarks>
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
    private (long Log, long Removed) _reported;
    private long _share = long.MaxValue;
    private (long? Log, long? Tail) _limits;

    // The greatest size of a shard's state since the start of the durable snapshot, and since that of the one in progress.
    private long _peakSinceDurable;
    private long _peakSinceTaking;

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

    private long StateBytes => Settings.IsShard ? _memory.Retained?.Bytes ?? 0 : 0;

    private long RemovedBytes => Math.Max(0, _peakSinceDurable - StateBytes);

    public override void Stop() => _budget?.Report(_account, bytes: 0, snapshotBytes: 0);

    /// <summary>Called after each step of the core.</summary>
    public void Check()
    {
        if (_incarnation.HasEnded)
            return;
        var snapshot = (_snapshots.IsTaking, _incarnation.Core.SnapshotId.Index);
        var hasChanged = snapshot != _snapshot;
        var isContinuing = snapshot.IsTaking && !hasChanged;
        if (snapshot.Index != _snapshot.After)
            _peakSinceDurable = _peakSinceTaking;
        _snapshot = snapshot;
        var stateBytes = StateBytes;
        _peakSinceDurable = Math.Max(_peakSinceDurable, stateBytes);
        _peakSinceTaking = isContinuing ? Math.Max(_peakSinceTaking, stateBytes) : stateBytes;
        var change = Math.Abs(_incarnation.Core.LogBytes - _reported.Log) + Math.Abs(RemovedBytes - _reported.Removed);
        if (hasChanged || change >= MemoryBudget.StepBytes)
            Report(keepsShare: isContinuing);
    }

    /// <param name="keepsShare">True during a snapshot. A smaller share would free nothing then, and only make commands wait.</param>
    private void Report(bool keepsShare)
    {
        _reported = (_incarnation.Core.LogBytes, RemovedBytes);
        var counted = _reported.Log < MemoryBudget.StepBytes ? 0 : _reported.Log;
        var share = _budget?.Report(_account, counted, _incarnation.Core.SnapshotBytes) ?? long.MaxValue;
        _share = keepsShare ? Math.Max(_share, share) : share;
        var ofTables = _tables.AreInUse ? _tableMemory.LogBytes(Settings) : null;
        var log = Math.Min(Math.Max(1, _share - _reported.Removed), ofTables ?? long.MaxValue);
        var limits = (IfBinding(log), IfBinding(_share / 2));
        if (limits == _limits)
            return;
        _limits = limits;
        _applyTimer.Post();
    }

    private long? IfBinding(long limit) => limit < _incarnation.Core.MaxLogBytes ? limit : null;

    private void Apply()
    {
        _incarnation.Step(Input.TailShareChanged(_limits.Tail));
        _incarnation.Step(Input.LogShareChanged(_limits.Log));
    }
}
