using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Model.Health;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Periodically reconciles this node's replicas with the plan. A replica that leads in place of the preferred leader transfers leadership,
/// because a leader elected after a failure would otherwise stay forever. A replica that its group does not recognize has lost its storage,
/// and is reported to the coordinator so that it can be added anew. Only local replicas are queried, so no quiesced group wakes up.
/// </summary>
internal sealed class ReplicaReconciler(
    IActorRef region, string address, RegionSettings settings, RegionGroups groups, IActorRef coordinator)
{
    // The numbers of the groups that did not recognize the local replica. A newly added replica may not know its membership yet, so only a
    // second observation is reported.
    private readonly HashSet<int> _unrecognized = [];
    private TimeSpan _nextRoundAt;

    /// <summary>Starts the next round if it is due.</summary>
    public void StartIfDue(RegionPlan plan, TimeSpan now)
    {
        if (now < _nextRoundAt || !plan.IsFounded || plan.IsHeld)
            return;
        _nextRoundAt = now + settings.AwayAfter;
        foreach (var group in plan.Groups.Where(group => !group.IsMoving && group.Members.Contains(settings.NodeName)))
        {
            var check = new ReplicaCheck(group.Number, PreferredLeaderOf(group, plan)) { Members = group.Members };
            ProxyOf(check).RequestStatus(address, new ActorCompletion(region, check));
        }

        if (SeedNodeAffinity.Of(plan, [.. settings.CoordinatorMembers.Select(static member => member.Name)], settings.NodeName) is { } move)
            SendToCoordinator(move, new ReplicaCheck(0, settings.NodeName));
    }

    /// <summary>Handles a reply. Returns true if it answers a request from this class.</summary>
    public bool OnReply(RequestCompleted completed)
    {
        if (completed.About is not ReplicaCheck check)
            return false;
        if (completed.Result.Value is not GroupStatus status)
            return true;
        if (status.FaultKind == ReplicaFault.NotAMember)
        {
            if (!_unrecognized.Add(check.Group))
                SendToCoordinator(new ReplicaLost(check.Group, settings.NodeName), check);
            return true;
        }

        if (status.IsLeader() && settings.Group.FollowMode == FollowMode.Moves
            && status.Members.FirstOrDefault(member => !check.Members.Contains(member.Name)) is { } unplanned)
            SendToCoordinator(new UnplannedMember(check.Group, unplanned.Name), check);

        // The replica refuses the transfer while its target is down or still replaying. The next round repeats it.
        _unrecognized.Remove(check.Group);
        if (status.IsLeader() && status.IntendedMembers.Count == 0 && check.PreferredLeader != settings.NodeName && check.Group > 0)
            ProxyOf(check).MoveLeadership(check.PreferredLeader, address, new ActorCompletion(region, check));
        return true;
    }

    /// <summary>
    /// Returns the member to which this node passes leadership. Transfers into and within <c>leader-zone</c> are left to the replicas, and
    /// none leaves that zone, so the two rules cannot undo each other.
    /// </summary>
    private string PreferredLeaderOf(RegionGroup group, RegionPlan plan) =>
        settings.Group.LeaderZone is { Length: > 0 } zone && (settings.Group.Zone == zone || plan.Find(group.Members[0])?.Zone == zone)
            ? settings.NodeName
            : group.Members[0];

    private void SendToCoordinator(object command, ReplicaCheck check) =>
        coordinator.Submit(command, MessageKind.Command, new ActorCompletion(region, check));

    private IActorRef ProxyOf(ReplicaCheck check) => groups.Proxy(check.Group, [address]);

    /// <summary>Identifies a request to a group's local replica.</summary>
    private sealed record ReplicaCheck(int Group, string PreferredLeader)
    {
        /// <summary>The members in the plan.</summary>
        public IReadOnlyList<string> Members { get; init; } = [];
    }
}
