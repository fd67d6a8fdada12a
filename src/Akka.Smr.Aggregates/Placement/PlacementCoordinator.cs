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
/// replacement. From version 3 on, the plan of a region that an earlier version has created keeps <see cref="BootstrapRecords"/> too.
/// </remarks>
[StateMachineVersion(3, Since = 1)]
internal sealed partial class PlacementCoordinator : StateMachineActor<PlanState>
{
    /// <param name="hasMoved">Tells whether a plan has this node at another address. Only queries may depend on it.</param>
    public PlacementCoordinator(Func<RegionPlan, bool> hasMoved)
        : base(new PlanState(new RegionPlan(), null))
    {
        Command<NodeHeartbeat>((state, node) => OnHeartbeat(state, node));
        Query<GetPlan>((state, query) => UpdateSince(state, query.Known) with { IsFromMovedNode = hasMoved(state.Plan) });
        Query<ShowPlan>(static (state, _) => state.Plan);
        Query<ReadPlan>((state, query) => PackedPlan.PageOf(state.Plan, query) with { IsFromMovedNode = hasMoved(state.Plan) });
        Command<ReplicaAdded>((state, done) => WithoutReply(OnReplicaAdded(state, done)));
        Command<ReplicaRemoved>((state, done) => WithoutReply(OnReplicaRemoved(state, done)));
        Command<EffectGivenUp>(
            (state, failed) => WithoutReply(
                failed.Message is RunHandover effect
                    ? RetryHandover(state, effect.Handover.Number)
                    : OnEffectGivenUp(state, failed.Message)));
        Command<ReplicaLost>((state, lost) => WithoutReply(state.Plan.IsRecovering ? state : OnReplicaLost(state, lost)));
        Command<PauseMoves>((state, command) => AdvanceAndReply(Changed(state, state.Plan with { IsHeld = command.IsHeld })));
        Command<EnableDecisions>(SwitchToDecisions);
        Command<RecordBootstraps>((state, command) =>
        {
            var next = BootstrapRecords.Record(state, command, Apply.UtcNow);
            return (next, next.Plan.RecordsBootstraps);
        });
        Command<DismissNode>(Dismiss);
        Command<MoveMember>(MoveManually);
        DeclareGrowth();
        DeclareRecovery();
        DeclareRestore();
        DeclareSites();
        Snapshot(static state => state, static state => state);
    }

    private static PlanUpdate UpdateSince(PlanState state, long known) => new(state.Plan.Version > known ? state.Plan : null);

    private static (PlanState Next, object? Reply) WithoutReply(PlanState next) => (next, null);

    private static PlanState Changed(PlanState state, RegionPlan plan) =>
        state with { Plan = plan with { Version = state.Plan.Version + 1 } };

    private static (PlanState Next, object? Reply) SwitchToDecisions(PlanState state, EnableDecisions command)
    {
        if (!state.Plan.ReplicatesDecisions && !(command.OnlyIfNew && state.Plan.IsFounded))
            state = Changed(state, state.Plan with { ReplicatesDecisions = true });
        return (state, state.Plan);
    }

    private (PlanState Next, object? Reply) AdvanceAndReply(PlanState state)
    {
        var next = Advance(state);
        return (next, next.Plan);
    }

    private (PlanState Next, object? Reply) OnHeartbeat(PlanState state, NodeHeartbeat node)
    {
        if (Apply.Version > 2)
            state = BootstrapRecords.Begin(state, Apply.UtcNow);
        if (BootstrapRecords.HasOtherPlan(state.Plan, node))
        {
            // A restore replaces the earlier region on purpose, so a node that returns with an old volume is only left out.
            if (!node.IsOriginFromStorage || state.Plan.RestoredFrom is null)
                state = BootstrapRecords.WithOtherPlanAt(state, node.Name, hasOtherPlan: true);
            return (state, new PlanUpdate(state.Plan));
        }

        var next = Advance(Register(state, node).RemoveGoneNodes(Apply.ClusterTime));
        return (next, UpdateSince(next, node.Known));
    }

    private (PlanState Next, object? Reply) Dismiss(PlanState state, DismissNode command)
    {
        if (state.Plan.NodesWithOtherPlan.Contains(command.Node))
        {
            state = BootstrapRecords.WithOtherPlanAt(state, command.Node, hasOtherPlan: false);
            if (state.Plan.Find(command.Node) is null)
                return (state, state.Plan);
        }

        if (state.Plan.Find(command.Node) is not { } node)
            return (state, Fail(
                $"The region has no node {command.Node}; it has "
                + $"{string.Join(", ", state.Plan.Nodes.Select(static known => known.Name))}."));
        var nodes = state.Plan.Nodes.Select(known => known == node ? node with { IsLeaving = command.IsLeaving } : known);
        return AdvanceAndReply(Changed(state, state.Plan with { Nodes = [.. nodes] }));
    }

    private (PlanState Next, object? Reply) MoveManually(PlanState state, MoveMember command)
    {
        var group = state.Plan.Find(command.Group);
        var reason = group is null ? $"there is no group {command.Group}"
            : state.Plan.IsRecovering ? "the region is being recovered"
            : group.IsMoving ? $"group {command.Group} already has a move in progress"
            : !group.Members.Contains(command.From)
                ? $"{command.From} is not a member of the group (members: {string.Join(", ", group.Members)})"
            : group.Members.Contains(command.To) ? $"{command.To} is already a member of the group"
            : state.Plan.Find(command.To) is null ? $"the region has no node {command.To}"
            : null;
        if (reason is not null)
            return (state, Fail($"A member can't move from {command.From} to {command.To}: {reason}."));
        var next = StartMove(state, new Move(command.Group, command.To, command.From));
        return (next, next.Plan);
    }

    /// <summary>Starts as many moves and handovers as the limits allow, and chooses the preferred leaders of the other groups.</summary>
    private PlanState Advance(PlanState state)
    {
        if (state.Plan.IsRecovering)
            return state;
        var now = Apply.ClusterTime;
        state = SplitMerge(state).RemoveUnusedShards();
        while (state is { Parameters: { } parameters, Plan: { IsFounded: true, IsHeld: false } plan }
            && plan.Groups.Count(
                group => group.IsMoving && (Apply.Version == 1 || Rebalancer.HasLiveMajority(plan, group, Liveness))) < parameters.Moves)
        {
            if (Rebalancer.Of(plan, Liveness) is { } move)
                state = StartMove(state, move);
            else if (Apply.Version > 1 && Rebalancer.FindSurplusMember(plan, Liveness) is var (group, member))
                state = StartRemoval(state, group, member);
            else
                break;
        }

        while (SplitMerge(state).Next() is { } next)
            state = StartNewHandovers(state, next);
        return state.Plan is { IsFounded: true, IsHeld: false }
            ? state with { Plan = LeaderBalancer.Balance(state.Plan, Liveness, state.Growth?.Loads) }
            : state;

        NodeLiveness Liveness(RegionNode node) => state.LivenessOf(node, now);
    }

    private PlanState StartMove(PlanState state, Move move)
    {
        var group = state.Plan.Groups.First(group => group.Number == move.Group);
        var target = state.Plan.Find(move.To)!;
        Effects.Run(new AddReplica(move.Group, target.Name, target.Address, state.Plan.AddressesOf(group)));
        return state with { Plan = state.Plan.With(group with { Joining = move.To, Leaving = move.From }) };
    }

    private PlanState OnReplicaAdded(PlanState state, ReplicaAdded done)
    {
        if (state.Plan.Find(done.Group) is not { } group || group.Joining != done.Node)
            return state;
        group = group with { Members = [.. group.Members, done.Node], Joining = null, HasMoved = true };
        if (group.MembersSinceRecovery.Count > 0)
            group = group with { MembersSinceRecovery = [.. group.MembersSinceRecovery.Union([done.Node])] };
        state = state with { Plan = state.Plan.With(group) };
        if (group.Leaving is { } leaver)
            Effects.Run(new RemoveReplica(group.Number, leaver, state.Plan.AddressesOf(group)));
        return Advance(state);
    }

    private PlanState OnReplicaRemoved(PlanState state, ReplicaRemoved done)
    {
        if (state.Plan.Find(done.Group) is not { } group || group.Leaving != done.Node)
            return state;
        group = group with { Members = [.. group.Members.Where(member => member != done.Node)], Leaving = null, HasMoved = true };
        return Advance((state with { Plan = state.Plan.With(group) }).RemoveGoneNodes(Apply.ClusterTime));
    }

    private PlanState OnReplicaLost(PlanState state, ReplicaLost lost)
    {
        var group = state.Plan.Find(lost.Group);
        if (state.Plan.IsHeld || group is null or { IsMoving: true } or { Members.Count: 1 } || !group.Members.Contains(lost.Node))
            return state;
        return StartRemoval(state, group, lost.Node);
    }

    private PlanState StartRemoval(PlanState state, RegionGroup group, string member)
    {
        Effects.Run(new RemoveReplica(group.Number, member, state.Plan.AddressesOf(group)));
        return state with { Plan = state.Plan.With(group with { Leaving = member }) };
    }

    /// <summary>
    /// Handles an abandoned effect, whose outcome is unknown. A node that could not be added is removed, so that no group has a member that
    /// the plan does not list. A failed removal is retried.
    /// </summary>
    private PlanState OnEffectGivenUp(PlanState state, object call)
    {
        var (number, node) = call switch
        {
            AddReplica add => (add.Group, add.Node),
            RemoveReplica remove => (remove.Group, remove.Node),
            _ => throw new InvalidOperationException($"The placement coordinator has no effect of type {call.GetType()}."),
        };
        if (state.Plan.Find(number) is not { } group || (call is AddReplica ? group.Joining : group.Leaving) != node)
            return state;
        return StartRemoval(state, group with { Joining = null }, node);
    }
}
