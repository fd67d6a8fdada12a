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
    IActorRef region, string address, RegionSettings settings, RegionGroups groups, IActorRef coordinator, Action<int> dropBootstrap)
{
    // The numbers of the groups that did not recognize the local replica. A newly added replica may not know its membership yet, so only a
    // second observation is reported.
    private readonly HashSet<int> _unrecognized = [];

    // The groups whose kept replica was not superseded in the last round. It may just have started, so only a second observation counts.
    private readonly HashSet<int> _released = [];
    private TimeSpan _nextRoundAt;

    /// <summary>Starts the next round if it is due.</summary>
    public void StartIfDue(RegionPlan plan, TimeSpan now)
    {
        foreach (var shard in plan.Shards.Where(shard => settings.Group.FollowCluster && shard.Joining == settings.NodeName))
            groups.Proxy(shard.Number, [address]).RequestStatus(address, new ActorCompletion(region, new JoiningCheck(shard.Number)));
        if (now < _nextRoundAt || !plan.IsFounded || plan.IsHeld)
            return;
        _nextRoundAt = now + settings.AwayAfter;
        foreach (var group in plan.Groups.Where(group => !group.IsMoving && group.Members.Contains(settings.NodeName)))
        {
            var check = new ReplicaCheck(group.Number, PreferredLeaderOf(group, plan)) { Members = group.Members };
            ProxyOf(check).RequestStatus(address, new ActorCompletion(region, check));
        }

        var kept = plan.Groups.Where(group => group.KeptOn.Contains(settings.NodeName)).Select(static group => group.Number).ToList();
        _released.IntersectWith(kept);
        foreach (var number in kept)
            groups.Proxy(number, plan.AddressesOf(number)).RequestStatus(address, new ActorCompletion(region, new KeptCheck(number)));

        if (SeedNodeAffinity.Of(plan, [.. settings.CoordinatorMembers.Select(static member => member.Name)], settings.NodeName) is { } move)
            SendToCoordinator(move, new ReplicaCheck(0, settings.NodeName));
    }

    /// <summary>Handles a reply. Returns true if it answers a request from this class.</summary>
    public bool OnReply(RequestCompleted completed)
    {
        if (completed is { About: KeptCheck kept, Result.Value: GroupStatus found })
            OnKeptReplica(kept, found);

        // A replica that waits to be added has members without entries only if it was a founder, and was replaced before any election.
        if (completed is { About: JoiningCheck joining, Result.Value: GroupStatus { LastLogIndex: 0, Members.Count: > 0 } })
            dropBootstrap(joining.Group);
        if (completed.About is not ReplicaCheck check)
            return completed.About is KeptCheck or JoiningCheck;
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

    /// <summary>A kept replica may have dropped its log by itself, or an operator has discarded it or wiped the node.</summary>
    private void OnKeptReplica(KeptCheck check, GroupStatus status)
    {
        if (status.FaultKind is ReplicaFault.Superseded or ReplicaFault.StorageDamaged)
            _released.Remove(check.Group);
        else if (!_released.Add(check.Group))
            SendToCoordinator(new ReplicaReleased(check.Group, settings.NodeName, IsEmpty: false), check);
    }

    /// <summary>
    /// Returns the member to which this node passes leadership. Transfers into and within <c>leader-zone</c> are left to the replicas, and
    /// none leaves that zone, so the two rules cannot undo each other.
    /// </summary>
    private string PreferredLeaderOf(RegionGroup group, RegionPlan plan) =>
        settings.Group.LeaderZone is { Length: > 0 } zone && (settings.Group.Zone == zone || plan.Find(group.Members[0])?.Zone == zone)
            ? settings.NodeName
            : group.Members[0];

    private void SendToCoordinator(object command, object check) =>
        coordinator.Submit(command, MessageKind.Command, new ActorCompletion(region, check));

    private IActorRef ProxyOf(ReplicaCheck check) => groups.Proxy(check.Group, [address]);

    /// <summary>Identifies a request about a local replica that the plan lists in <see cref="RegionGroup.KeptOn"/>.</summary>
    private sealed record KeptCheck(int Group);

    /// <summary>Identifies a request about a local replica that the plan lists as <see cref="RegionGroup.Joining"/>.</summary>
    private sealed record JoiningCheck(int Group);

    /// <summary>Identifies a request to a group's local replica.</summary>
    private sealed record ReplicaCheck(int Group, string PreferredLeader)
    {
        /// <summary>The members in the plan.</summary>
        public IReadOnlyList<string> Members { get; init; } = [];
    }
}
