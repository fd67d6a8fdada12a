using Akka.Actor;
using Akka.Cluster;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// A node's side of <see cref="FollowMode.Moves"/>. It adds the node's departure and its view of Akka.Cluster to the heartbeats, and holds
/// the shutdown until the plan has no replica here.
/// </summary>
internal sealed class ClusterFollower(IActorContext region, RegionGroups groups, bool hostsReplicas)
{
    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(region.System);
    private readonly RegionSettings _settings = groups.Settings;
    private readonly IActorRef _self = region.Self;
    private bool _hasNotified;

    // The shutdown reads and writes these on another thread.
    private volatile bool _isFounded;
    private volatile bool _isReleased;
    private volatile bool _isAnnounced;

    /// <summary>Returns null unless the region's replicas move. A proxy's journal does not tell, and its polls are harmless.</summary>
    public static ClusterFollower? Start(IActorContext region, RegionGroups groups, bool hostsReplicas)
    {
        if (groups.Settings.Group is not { FollowCluster: true, FollowMode: not FollowMode.Slots })
            return null;
        var follower = new ClusterFollower(region, groups, hostsReplicas);
        follower._cluster.Subscribe(region.Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.MemberLeft));
        follower.Report(new RegionPlan());
        if (hostsReplicas)
            groups.Node.DelayShutdown(follower.NeedsNode);
        return follower;
    }

    /// <summary>Returns true for a message which shows that the plan has changed, or is about to.</summary>
    public static bool IsReasonToPoll(object message) => message is PlanChanged or ClusterEvent.MemberLeft;

    /// <summary>Adds this node's part to a heartbeat.</summary>
    public NodeHeartbeat Complete(NodeHeartbeat heartbeat, RegionPlan plan)
    {
        // An orchestrator stops the next node after ready-after, a period of its probe and a delay, which is less than ready-after.
        var follow = new FollowParameters(_settings.CoordinatorCount, (2 * _settings.Group.ReadyAfter) + _settings.AwayAfter);
        var isDeparting = groups.Node.IsDeparting;
        return heartbeat with
        {
            Parameters = heartbeat.Parameters with { Follow = follow },
            WantsPause = heartbeat.WantsPause && !isDeparting,
            IsDeparting = isDeparting,
            IsRemovable = isDeparting && groups.Node.IsRemovable,
            IsOutOfTime = isDeparting && groups.Node.IsOutOfTime,
            OutsideCluster = FindOutsideCluster(plan, heartbeat.Address),
        };
    }

    /// <summary>Handles a reply of group 0.</summary>
    public void OnReply(RequestCompleted completed, RegionPlan plan)
    {
        _isFounded = plan.IsFounded;
        Report(plan);
        if (_isReleased || completed is not { About: NodeHeartbeat { IsDeparting: true }, Result.Value: PlanUpdate update })
            return;

        // No earlier plan shows that group 0 has not just assigned a replica to this node.
        var current = update.Plan ?? plan;
        if (current.Find(_settings.NodeName) is not { IsDeparting: true } || current.HasOnlyDepartingNodes)
            _isReleased = true;
        else if (!_hasNotified)
            Notify(current);
    }

    private static string? DescribeMoves(RegionPlan plan) => plan.Groups.Where(static group => group.IsMoving).ToList() switch
    {
        [] => null,
        [var first, .. var others] => Describe(first) + (others.Count == 0 ? "." : $", and {others.Count} more groups are changing."),
    };

    private static string Describe(RegionGroup group) => (group.Joining, group.Leaving) switch
    {
        (null, var from) => $"Group {group.Number} removes its replica on {from}",
        (var to, null) => $"Group {group.Number} adds a replica on {to}",
        var (to, from) => $"Group {group.Number} moves a replica from {from} to {to}",
    };

    /// <summary>A node with an empty folder has a new name. If it has taken over an address, the node that had it is gone too.</summary>
    private List<string> FindOutsideCluster(RegionPlan plan, string ownAddress)
    {
        if (_cluster.IsTerminated || _cluster.SelfMember.Status != MemberStatus.Up)
            return [];
        var others = _cluster.State.Members.Select(static member => member.Address.ToString()).Except([ownAddress]).ToHashSet();
        return
        [
            .. plan.Nodes.Where(node => !node.IsLost && node.Name != _settings.NodeName && !others.Contains(node.Address))
                .Select(static node => node.Name),
        ];
    }

    private void Notify(RegionPlan plan)
    {
        _hasNotified = true;
        foreach (var node in plan.Nodes.Where(node => node.Name != _settings.NodeName && groups.Addresses.MayUse(node.Address)))
            region.ActorSelection(node.Address + _self.Path.ToStringWithoutAddress()).Tell(new PlanChanged());
    }

    private bool NeedsNode()
    {
        if (!_isAnnounced)
            _self.Tell(new PlanChanged(), ActorRefs.NoSender);
        _isAnnounced = true;
        return _isFounded && !_isReleased;
    }

    private void Report(RegionPlan plan)
    {
        if (!hostsReplicas && _settings.Group.FollowMode != FollowMode.Moves)
            return;
        var spares = plan.Nodes.Where(node => plan.IsFounded && !node.IsLost && !plan.Groups.Any(group => group.RunsOn(node.Name)));
        groups.Node.ReportFollowing(new FollowStatus(FollowMode.Moves, _settings.ExpectNodes)
        {
            Spares = [.. spares.Select(static node => node.Address)],
            Move = DescribeMoves(plan),
        });
    }
}
