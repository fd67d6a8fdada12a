using Akka.Event;
using Akka.Smr.Raft;
using Akka.Smr.Replicas.Leadership;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Disks;

/// <summary>
/// Acts on the <see cref="MemoryHealth"/>. Unless the leader and a quorum have room, the leader refuses the commands that would make the
/// group retain more. It does not hand over, because every member holds the same state. Applied entries drive the checks, so with enough
/// memory there is no timer and no message.
/// </summary>
internal sealed class MemoryGuard(IReplicaIncarnation incarnation, CapacityRefusals refusals, NextLeaderSurvey nextLeaders)
    : ReplicaComponent
{
    // A busy group retains about a megabyte more in this time.
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(50);

    // The snapshots that only measure a state take a small part of the time.
    private const int SnapshotBytesPerSecond = 2 << 20;
    private static readonly TimeSpan SnapshotPause = TimeSpan.FromSeconds(10);

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly MemoryHealth _memory = incarnation.Host.Health.Storage.Memory;
    private readonly FullMembers _fullMembers = new(incarnation);
    private TimeSpan _checkAt;
    private TimeSpan _snapshotAt;

    // The group's memory at the last check that found room; null if there was none.
    private RetainedMemory? _withRoom;

    // True on a leader that lacks memory, or needs a member that does.
    private bool _isShort;

    private bool IsLeader => incarnation is { Role: RoleKind.Leader, HasEnded: false };

    private RetainedMemory Retained => _memory.Retained ?? RetainedMemory.None;

    private ReplicaTimer Timer => field ??= new(incarnation, Check);

    private ReplicaTimer SnapshotTimer => field ??= new(incarnation, TakeSnapshot);

    public override void OnStarted() => nextLeaders.StatusReceived += OnStatus;

    public override void OnLeaderReady() => Check();

    public override void OnLeadershipLost()
    {
        _fullMembers.Clear();
        (_isShort, refusals.FullMemory) = (false, null);
    }

    public override void Stop() => _memory.Record(null, isGrowth: false);

    public void OnApplied(EntriesApplied applied)
    {
        _memory.Record(applied.Retained, isGrowth: !applied.IsRestored);
        if (_isShort || _host.Clock >= _checkAt)
            Check();
    }

    public void OnMeasured(StateMeasured measured)
    {
        _memory.Record(measured.Retained, isGrowth: true);
        Check();
    }

    private void Check()
    {
        _checkAt = _host.Clock + CheckInterval;
        _memory.Refresh();
        _fullMembers.ExchangeReports(_memory.IsFull);
        if (IsLeader)
            UpdateRefusal();
        else if (!_memory.IsFull)
            _withRoom = Retained;
        MeasureState();
    }

    private void OnStatus(GroupStatus status)
    {
        if (!IsLeader)
            return;
        _fullMembers.Record(status.Node, status.Storage is { IsMemoryFull: true } storage ? storage.MemoryWarning : null);
        UpdateRefusal();
    }

    private void UpdateRefusal()
    {
        var cause = _memory.IsFull ? _memory.Warning : _fullMembers.FindNeeded();
        var (isShard, time) = (_host.Settings.IsShard, incarnation.Core.ClusterTimeAt(_host.Now).Ticks);
        var shortage = MemoryShortage.OfLimits(Retained, isShard, time);
        if (cause is null)
            _withRoom = Retained;
        else
            shortage = MemoryShortage.OfHeap(cause, Retained, _withRoom ??= Retained, isShard, _memory.HeapLimit, time).And(shortage);
        if (shortage is not null && !_isShort)
            _host.Announce(LogLevel.WarningLevel, "commands that need more memory are refused.", shortage.Cause);
        else if (shortage is null && _isShort)
            _host.Announce(LogLevel.InfoLevel, "commands that need more memory are accepted again.");
        _isShort = shortage is not null;
        refusals.FullMemory = shortage is null || _memory.Retained is null
            ? null
            : shortage with { IsOfEvents = cause is not null && _memory.HasLongChunkList };
        if (_isShort && !Timer.IsActive)
            Timer.Start(FullMembers.ReportInterval);
    }

    /// <summary>Only a snapshot measures an actor's state. It corrects an estimate that is too high, and shows what was deleted.</summary>
    private void MeasureState()
    {
        var isBlamed = _memory is { IsFull: true, HasLargeObjects: true } && !_host.Settings.IsShard;
        if (!isBlamed || _host.Clock < _snapshotAt || incarnation.Core.SnapshotId.Index == incarnation.Core.AppliedIndex)
            return;
        _snapshotAt = _host.Clock + SnapshotPause + TimeSpan.FromSeconds(Retained.Objects.SerializedBytes / SnapshotBytesPerSecond);
        SnapshotTimer.Post();
    }

    private void TakeSnapshot() => incarnation.Step(Input.OptionalSnapshotWanted());
}
