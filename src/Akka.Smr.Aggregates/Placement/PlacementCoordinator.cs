using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// The state machine of the coordinator group, which stores a region's plan. It chooses replica moves with <see cref="Rebalancer"/> and
/// runs them as effects on the leader, so a started move continues after any failure and none is made twice.
/// </summary>
/// <remarks>
/// From version 2 on, blocked moves do not count towards the limit of concurrent moves, and a dismissed member may be removed without a
/// replacement.
/// </remarks>
[StateMachineVersion(2, Since = 1)]
internal sealed partial class PlacementCoordinator : StateMachineActor<PlanState>
{
    public PlacementCoordinator()
        : base(new PlanState(new RegionPlan(), null))
    {
        Command<NodeHeartbeat>((state, node) => Enlist(state, node));
        Query<GetPlan>(static (state, question) => News(state, question.Known));
        Query<ShowPlan>(static (state, _) => state.Plan);
        Query<ReadPlan>(static (state, question) => PackedPlan.PageOf(state.Plan, question));
        Command<ReplicaAdded>((state, done) => Answer(BroughtIn(state, done)));
        Command<ReplicaRemoved>((state, done) => Answer(SentOff(state, done)));
        Command<EffectGivenUp>((state, failed) => Answer(failed.Message is RunHandover call ? CarryAgain(state, call.What.Number) : GivenUp(state, failed.Message)));
        Command<ReplicaLost>((state, lost) => Answer(Disown(state, lost)));
        Command<HoldPlan>((state, order) => Tell(Changed(state, state.Plan with { IsHeld = order.IsHeld })));
        Command<DismissNode>(Dismiss);
        Command<MoveMember>(MoveByHand);
        DeclareGrowth();
        Snapshot(static state => state, static state => state);
    }

    private static PlanUpdate News(PlanState state, long known) => new(state.Plan.Version > known ? state.Plan : null);

    private static (PlanState Next, object? Reply) Answer(PlanState next) => (next, null);

    private static PlanState Changed(PlanState state, RegionPlan plan) => state with { Plan = plan with { Version = state.Plan.Version + 1 } };

    private (PlanState Next, object? Reply) Tell(PlanState state)
    {
        var next = Advance(state);
        return (next, next.Plan);
    }

    private (PlanState Next, object? Reply) Enlist(PlanState state, NodeHeartbeat node)
    {
        var next = Advance(state.Hear(node, Apply.ClusterTime).ForgetGone(Apply.ClusterTime));
        return (next, News(next, node.Known));
    }

    private (PlanState Next, object? Reply) Dismiss(PlanState state, DismissNode order)
    {
        if (state.Plan.Find(order.Node) is not { } node)
            return (state, Fail($"The region has no node {order.Node}; it has {string.Join(", ", state.Plan.Nodes.Select(static known => known.Name))}."));
        var nodes = state.Plan.Nodes.Select(known => known == node ? node with { IsLeaving = order.IsLeaving } : known);
        return Tell(Changed(state, state.Plan with { Nodes = [.. nodes] }));
    }

    private (PlanState Next, object? Reply) MoveByHand(PlanState state, MoveMember order)
    {
        var group = state.Plan.Find(order.Group);
        var why = group is null ? $"there is no group {order.Group}"
            : group.IsMoving ? $"group {order.Group} already has a move in progress"
            : !group.Members.Contains(order.From) ? $"{order.From} is not a member of the group (members: {string.Join(", ", group.Members)})"
            : group.Members.Contains(order.To) ? $"{order.To} is already a member of the group"
            : state.Plan.Find(order.To) is null ? $"the region has no node {order.To}"
            : null;
        if (why is not null)
            return (state, Fail($"A member can't move from {order.From} to {order.To}: {why}."));
        var next = Begin(state, new Move(order.Group, order.To, order.From));
        return (next, next.Plan);
    }

    /// <summary>Starts as many moves and handovers as the limits allow, and chooses the preferred leaders of the other groups.</summary>
    private PlanState Advance(PlanState state)
    {
        var now = Apply.ClusterTime;
        state = Reshape(state).ForgetUnused();
        while (state is { Terms: { } terms, Plan: { IsFounded: true, IsHeld: false } plan }
            && plan.Groups.Count(group => group.IsMoving && (Apply.Version == 1 || Rebalancer.CanGoOn(plan, group, Presence))) < terms.Moves)
        {
            if (Rebalancer.Of(plan, Presence) is { } move)
                state = Begin(state, move);
            else if (Apply.Version > 1 && Rebalancer.Spare(plan, Presence) is var (group, member))
                state = Part(state, group, member);
            else
                break;
        }

        while (Reshape(state).Next() is { } next)
            state = Carry(state, next);
        return state.Plan is { IsFounded: true, IsHeld: false }
            ? state with { Plan = LeaderBalancer.Spread(state.Plan, Presence, state.Growth?.Loads) }
            : state;

        NodeLiveness Presence(RegionNode node) => state.PresenceOf(node, now);
    }

    private PlanState Begin(PlanState state, Move move)
    {
        var group = state.Plan.Groups.First(group => group.Number == move.Group);
        var taker = state.Plan.Find(move.To)!;
        Effects.Run(new AddReplica(move.Group, taker.Name, taker.Address, state.Plan.AddressesOf(group)));
        return state with { Plan = state.Plan.With(group with { Joining = move.To, Leaving = move.From }) };
    }

    private PlanState BroughtIn(PlanState state, ReplicaAdded done)
    {
        if (state.Plan.Find(done.Group) is not { } group || group.Joining != done.Node)
            return state;
        group = group with { Members = [.. group.Members, done.Node], Joining = null, HasMoved = true };
        state = state with { Plan = state.Plan.With(group) };
        if (group.Leaving is { } leaver)
            Effects.Run(new RemoveReplica(group.Number, leaver, state.Plan.AddressesOf(group)));
        return Advance(state);
    }

    private PlanState SentOff(PlanState state, ReplicaRemoved done)
    {
        if (state.Plan.Find(done.Group) is not { } group || group.Leaving != done.Node)
            return state;
        group = group with { Members = [.. group.Members.Where(member => member != done.Node)], Leaving = null, HasMoved = true };
        return Advance((state with { Plan = state.Plan.With(group) }).ForgetGone(Apply.ClusterTime));
    }

    private PlanState Disown(PlanState state, ReplicaLost lost)
    {
        var group = state.Plan.Find(lost.Group);
        if (state.Plan.IsHeld || group is null or { IsMoving: true } or { Members.Count: 1 } || !group.Members.Contains(lost.Node))
            return state;
        return Part(state, group, lost.Node);
    }

    private PlanState Part(PlanState state, RegionGroup group, string member)
    {
        Effects.Run(new RemoveReplica(group.Number, member, state.Plan.AddressesOf(group)));
        return state with { Plan = state.Plan.With(group with { Leaving = member }) };
    }

    /// <summary>
    /// Handles an abandoned effect, whose outcome is unknown. A node that could not be added is removed, so that no group has a member that
    /// the plan does not list. A failed removal is retried.
    /// </summary>
    private PlanState GivenUp(PlanState state, object call)
    {
        var (number, node) = call switch
        {
            AddReplica bring => (bring.Group, bring.Node),
            RemoveReplica send => (send.Group, send.Node),
            _ => throw new InvalidOperationException($"The placement coordinator has no effect of type {call.GetType()}."),
        };
        if (state.Plan.Find(number) is not { } group || (call is AddReplica ? group.Joining : group.Leaving) != node)
            return state;
        return Part(state, group with { Joining = null }, node);
    }
}
