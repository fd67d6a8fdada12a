using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Looks after this node's replicas, now and then. What they lead and others should by the plan is handed over, for after a failure somebody else leads and
/// would go on for ever. And a replica that its group does not know has lost its disk: the plan is told, so that it becomes a member anew. Only replicas of this
/// node are asked, so that no group wakes for it.
/// </summary>
internal sealed class ReplicaReconciler(IActorRef region, string address, RegionSettings settings, RegionGroups groups, IActorRef keepers)
{
    private const string Leading = "Leader";

    // By their numbers. Who has just been added may not know it yet, so only what is seen twice counts.
    private readonly HashSet<int> _disowned = [];
    private TimeSpan _next;

    /// <summary>Begins another round, if it is time.</summary>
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

    /// <summary>Takes an answer in. Returns whether it was to a question from here.</summary>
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

        // What can't be handed over now is looked at again.
        _disowned.Remove(visit.Group);
        if (status is { Role: Leading, IntendedMembers.Count: 0 } && visit.Heir != settings.NodeName && visit.Group > 0)
            Ask(visit, new TransferLeadership(visit.Heir));
        return true;
    }

    private void Tell(object command, Visit visit) => keepers.Submit(command, MessageKind.Command, new ActorCompletion(region, visit));

    private void Ask(Visit visit, ISmrMessage message) =>
        groups.Proxy(visit.Group, [address]).SubmitAdmin(message, new ActorCompletion(region, visit), address);

    /// <summary>A question to the replica of a group.</summary>
    private sealed record Visit(int Group, string Heir);
}
