using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// A node's side of <see cref="PlanState.IsPaused"/>. During a pause, a query replaces each heartbeat, and the node reports its success to
/// the next node in the ring of the plan. If only some nodes reach group 0, one of them misses those reports. Its heartbeat ends the pause.
/// </summary>
internal sealed class HeartbeatPause(IActorContext region, string name)
{
    private const int BeaconsBeforePause = 12;

    // The previous node may learn of a pause one interval later, and the intervals of two nodes drift.
    private const int MaxSilentBeacons = 2;

    private int _unchangedBeacons;
    private int _silentBeacons;

    /// <summary>True if the plan has not changed for long enough.</summary>
    public bool IsWanted => _unchangedBeacons >= BeaconsBeforePause;

    public bool IsActive { get; private set; }

    /// <summary>Handles the reply to a heartbeat or its query; null for a failure. Returns true if that has ended the pause.</summary>
    public bool OnReply(PlanUpdate? update, RegionPlan plan)
    {
        var wasActive = IsActive;
        _silentBeacons = wasActive ? _silentBeacons + 1 : 0;
        IsActive = IsWanted && update is { IsPaused: true } && _silentBeacons <= MaxSilentBeacons;
        var hasEnded = wasActive && !IsActive;
        _unchangedBeacons = hasEnded || update is not { Plan: null } ? 0 : Math.Min(_unchangedBeacons + 1, BeaconsBeforePause);
        if (IsActive)
            region.ActorSelection(After(name, plan).Address + region.Self.Path.ToStringWithoutAddress()).Tell(new NodeAlive(name));
        return hasEnded;
    }

    public void OnAlive(NodeAlive alive, RegionPlan plan)
    {
        if (IsActive && After(alive.Name, plan).Name == name)
            _silentBeacons = 0;
    }

    /// <summary>Makes the next heartbeat a command, because the node has received another plan.</summary>
    public void End() => (IsActive, _unchangedBeacons) = (false, 0);

    private static RegionNode After(string node, RegionPlan plan) =>
        plan.Nodes.SkipWhile(other => other.Name != node).ElementAtOrDefault(1) ?? plan.Nodes[0];
}
