using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Periodically reconciles this node's replicas with the plan. A replica that leads in place of the preferred leader transfers leadership,
/// because a leader elected after a failure would otherwise stay forever. A replica that its group does not recognize has lost its storage,
/// and is reported to the coordinator so that it can be added anew. Only local replicas are queried, so no quiesced group wakes up.
/// </summary>
internal sealed class ReplicaReconciler(IActorRef region, string address, RegionSettings settings, RegionGroups groups, IActorRef keepers)
{
    private const string Leading = "Leader";

    // The numbers of the groups that did not recognize the local replica. A newly added replica may not know its membership yet, so only a
    // second observation is reported.
    private readonly HashSet<int> _disowned = [];
    private TimeSpan _next;

    /// <summary>Starts the next round if it is due.</summary>
    public void Begin(RegionPlan plan, TimeSpan now)
    {
        if (now < _next || !plan.IsFounded || plan.IsHeld)
            return;
        _next = now + settings.AwayAfter;
        foreach (var group in plan.Groups.Where(group => !group.IsMoving && group.Members.Contains(settings.NodeName)))
            Ask(new Visit(group.Number, group.Members[0]), GetStatus.Instance);
        if (SeedNodeAffinity.Of(plan, [.. settings.Keepers.Select(static keeper => keeper.Name)], settings.NodeName) is { } move)
            Tell(move, new Visit(0, settings.NodeName));
    }

    /// <summary>Handles a reply. Returns true if it answers a request from this class.</summary>
    public bool Hear(RequestCompleted told)
    {
        if (told.About is not Visit visit)
            return false;
        if (told.Result.Value is not StatusReport { Status: var status })
            return true;
        if (status.FaultKind == ReplicaFault.NotAMember)
        {
            if (!_disowned.Add(visit.Group))
                Tell(new ReplicaLost(visit.Group, settings.NodeName), visit);
            return true;
        }

        // A transfer that fails now is retried in the next round.
        _disowned.Remove(visit.Group);
        if (status is { Role: Leading, IntendedMembers.Count: 0 } && visit.Heir != settings.NodeName && visit.Group > 0)
            Ask(visit, new TransferLeadership(visit.Heir));
        return true;
    }

    private void Tell(object command, Visit visit) => keepers.Submit(command, MessageKind.Command, new ActorCompletion(region, visit));

    private void Ask(Visit visit, ISmrMessage message) =>
        groups.Proxy(visit.Group, [address]).SubmitAdmin(message, new ActorCompletion(region, visit), address);

    /// <summary>Identifies a request to a group's local replica.</summary>
    private sealed record Visit(int Group, string Heir);
}
