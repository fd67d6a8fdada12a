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

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly MemoryHealth _memory = incarnation.Host.Health.Storage.Memory;
    private readonly FullMembers _fullMembers = new(incarnation);
    private TimeSpan _checkAt;

    // True on a leader that lacks memory, or needs a member that does.
    private bool _isShort;

    private bool IsLeader => incarnation is { Role: RoleKind.Leader, HasEnded: false };

    private ReplicaTimer Timer => field ??= new(incarnation, Check);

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

    private void Check()
    {
        _checkAt = _host.Clock + CheckInterval;
        _memory.Refresh();
        _fullMembers.ExchangeReports(_memory.IsFull);
        if (IsLeader)
            UpdateRefusal();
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
        if (cause is not null && !_isShort)
            _host.Announce(LogLevel.WarningLevel, "commands that need more memory are refused.", cause);
        else if (cause is null && _isShort)
            _host.Announce(LogLevel.InfoLevel, "commands that need more memory are accepted again.");
        _isShort = cause is not null;
        refusals.FullMemory = cause is null ? null : ShortageFor(cause);
        if (_isShort && !Timer.IsActive)
            Timer.Start(FullMembers.ReportInterval);
    }

    /// <summary>Only entries remove expired keys. So new keys are admitted while enough old ones are waiting for that.</summary>
    private MemoryShortage? ShortageFor(string cause) => _memory.Retained is { } retained
        && (retained.State is not null || incarnation.Core.ClusterTimeAt(_host.Now).Ticks < retained.KeysShrinkAt)
            ? new MemoryShortage(cause, IsOfKeysOnly: retained.State is null) { IsOfEvents = _memory.HasLongChunkList }
            : null;
}
