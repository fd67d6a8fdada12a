using Akka.Smr.Aggregates.Plans;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>Starts the replica moves and handovers of a plan as effects of the coordinator, and records their results.</summary>
internal sealed class MoveScheduler(
    StateMachineApi api, ReplicatedEffects effects, ApplyContext apply, Akka.Serialization.Serialization serialization)
{
    private readonly MoveEffects _steps = new(api, effects, serialization);

    /// <summary>The numbering of new shards, as of the running command.</summary>
    public ShardNumbers Numbers => new(api.CommandHas(Feature.ShardNumbersByClock));

    /// <summary>Starts as many moves and handovers as the limits allow, and chooses the preferred leaders of the other groups.</summary>
    public PlanState Advance(PlanState state)
    {
        if (state.Plan.IsRecovering)
            return state;
        var now = apply.ClusterTime;
        state = SplitMerge(state).RemoveUnusedShards();
        while (state.Plan.IsFounded && DepartureRules.Next(state.Plan, Liveness) is { } changed)
        {
            if (changed.Joining != state.Plan.Find(changed.Number)!.Joining)
                _steps.StartAddition(state.Plan, changed);
            _steps.StartRemoval(state.Plan, changed);
            state = state with { Plan = state.Plan.With(changed) };
        }

        while (state is { Parameters: { } parameters, Plan: { IsFounded: true, IsHeld: false } plan }
            && plan.Groups.Count(
                group => group.IsMoving && (apply.Version == 1 || Rebalancer.HasLiveMajority(plan, group, Liveness))) < parameters.Moves)
        {
            if (Rebalancer.Of(plan, Liveness, parameters.Follow?.Coordinators ?? 0, mayBalance: state.BalanceAt is null) is { } move)
                state = StartMove(state, move);
            else if (apply.Version > 1 && Rebalancer.FindSurplusMember(plan, Liveness) is var (group, member))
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

    /// <summary>
    /// Cancels the steps and changes the bootstraps that cannot finish, and starts the steps again that have the former address of a node.
    /// It must precede every other change of the effects in its command.
    /// </summary>
    /// <param name="state">The state after a heartbeat.</param>
    /// <param name="moved">The node whose address that heartbeat has changed; null for none.</param>
    public PlanState Revise(PlanState state, string? moved)
    {
        if (state.Plan.IsRecovering)
            return state;
        var plan = state.Plan;
        foreach (var group in state.Plan.Groups)
        {
            var revised = state.Parameters?.Follow is { } follow
                ? Rebalancer.ReplaceFounder(plan, Liveness, group) ?? DepartureRules.Cancel(plan, Liveness, group, follow.Coordinators)
                : null;
            var hasFormerAddress = group.IsMoving && moved is not null && group.RunsOn(moved);
            if (revised is not null)
                plan = plan.With(revised);
            else if (!hasFormerAddress)
                continue;
            _steps.Stop(group.Number);
            _steps.Start(plan, revised ?? group);
        }

        return state with { Plan = plan };

        NodeLiveness Liveness(RegionNode node) => state.LivenessOf(node, apply.ClusterTime);
    }

    public PlanState StartMove(PlanState state, Move move)
    {
        var group = state.Plan.Find(move.Group)! with { Joining = move.To, Leaving = move.From };
        _steps.StartAddition(state.Plan, group);
        return state with { Plan = state.Plan.With(group) };
    }

    public PlanState OnReplicaAdded(PlanState state, ReplicaAdded done)
    {
        if (state.Plan.Find(done.Group) is not { } group || group.Joining != done.Node)
            return state;
        var isRemoving = group.IsLeavingEarly;
        group = group with { Members = [.. group.Members, done.Node], Joining = null, IsLeavingEarly = false, HasMoved = true };
        if (group.MembersSinceRecovery.Count > 0)
            group = group with { MembersSinceRecovery = [.. group.MembersSinceRecovery.Union([done.Node])] };
        state = state with { Plan = state.Plan.With(group) };
        if (!isRemoving)
            _steps.StartRemoval(state.Plan, group);
        return Advance(state);
    }

    public PlanState OnReplicaRemoved(PlanState state, ReplicaRemoved done)
    {
        if (state.Plan.Find(done.Group) is not { } group || group.Leaving != done.Node)
            return state;
        group = group with
        {
            Members = [.. group.Members.Where(member => member != done.Node)],
            Leaving = null,
            IsLeavingEarly = false,
            HasMoved = true,
        };
        return Advance((state with { Plan = state.Plan.With(group) }).RemoveGoneNodes(apply.ClusterTime));
    }

    public PlanState OnReplicaLost(PlanState state, ReplicaLost lost)
    {
        var group = state.Plan.Find(lost.Group);
        if (state.Plan.IsHeld || group is null or { IsMoving: true } or { Members.Count: 1 } || !group.Members.Contains(lost.Node))
            return state;
        return StartRemoval(state, group, lost.Node);
    }

    public PlanState OnUnplannedMember(PlanState state, UnplannedMember found) =>
        !state.Plan.IsRecovering && state.Plan.Find(found.Group) is { IsMoving: false } group && !group.Members.Contains(found.Node)
            ? StartRemoval(state, group, found.Node)
            : state;

    /// <summary>An earlier attempt of the addition has an unknown outcome, so the node is removed. An early removal ends first.</summary>
    public PlanState OnReplicaKept(PlanState state, ReplicaKept kept)
    {
        if (state.Plan.IsRecovering || state.Plan.Find(kept.Node) is null || state.Plan.Find(kept.Group) is not { } group)
            return state;
        var isJoining = group.Joining == kept.Node;
        if (!group.CanMoveTo(kept.Node) || (isJoining && group.IsLeavingEarly))
            return state;
        group = group with { KeptOn = [.. group.KeptOn, kept.Node] };
        if (!isJoining)
            return state with { Plan = state.Plan.With(group) };
        _steps.Stop(group.Number);
        return StartRemoval(state, group with { Joining = null }, kept.Node);
    }

    public PlanState OnReplicaReleased(PlanState state, ReplicaReleased released)
    {
        if (state.Plan.Find(released.Group) is not { } group || !group.KeptOn.Contains(released.Node))
            return state;
        group = group with { KeptOn = [.. group.KeptOn.Where(node => node != released.Node)] };
        if (released.IsEmpty && group.MembersSinceRecovery.Count > 0)
            group = group with { MembersSinceRecovery = [.. group.MembersSinceRecovery.Union([released.Node])] };
        return Advance(state with { Plan = state.Plan.With(group) });
    }

    /// <summary>
    /// Handles an abandoned effect, whose outcome is unknown. A node that could not be added is removed, so that no group has a member that
    /// the plan does not list. A failed removal is retried, and so is an addition during an early removal.
    /// </summary>
    public PlanState OnEffectGivenUp(PlanState state, object call)
    {
        var (number, node) = call switch
        {
            AddReplica add => (add.Group, add.Node),
            RemoveReplica remove => (remove.Group, remove.Node),
            _ => throw new InvalidOperationException($"The placement coordinator has no effect of type {call.GetType()}."),
        };
        if (state.Plan.Find(number) is not { } group || (call is AddReplica ? group.Joining : group.Leaving) != node)
            return state;
        if (!group.IsLeavingEarly)
            return StartRemoval(state, group with { Joining = null }, node);
        if (call is AddReplica)
            _steps.StartAddition(state.Plan, group);
        else
            _steps.StartRemoval(state.Plan, group);
        return state;
    }

    public SplitMergePolicy SplitMerge(PlanState state) => new(state, apply.ClusterTime, Numbers);

    /// <summary>Starts an effect for each new handover.</summary>
    public PlanState StartNewHandovers(PlanState before, PlanState after)
    {
        foreach (var handover in after.Plan.Handovers.Where(handover => handover.Number > before.Growth!.LastHandover))
            StartHandover(handover, after.Plan);
        return after;
    }

    /// <summary>
    /// Retries a handover. A handover is never abandoned: only the shards know where its slices are, and some may be out of service.
    /// </summary>
    public PlanState RetryHandover(PlanState state, long number)
    {
        foreach (var handover in state.Plan.Handovers.Where(handover => handover.Number == number))
            StartHandover(handover, state.Plan);
        return state;
    }

    public void StartHandover(RegionHandover handover, RegionPlan plan) =>
        effects.Run(new RunHandover(handover, plan.AddressesOf(handover.From), plan.AddressesOf(handover.To))
        {
            NeedsRecord = plan.Groups.Any(
                shard => (shard.Number == handover.From || shard.Number == handover.To) && BootstrapRecords.AwaitsRecord(plan, shard)),
        });

    /// <summary>Starts the effects of the moves in progress again, after a recovery has removed them.</summary>
    public void ResumeMoves(RegionPlan plan)
    {
        foreach (var group in plan.Groups)
            _steps.Start(plan, group);
    }

    private PlanState StartRemoval(PlanState state, RegionGroup group, string member)
    {
        group = group with { Leaving = member };
        _steps.StartRemoval(state.Plan, group);
        return state with { Plan = state.Plan.With(group) };
    }
}
