using Akka.Actor;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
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
internal sealed class PlacementCoordinator : StateMachineActor<PlanState>
{
    private readonly MoveScheduler _moves;
    private readonly StateMachineApi _api;

    /// <param name="hasMoved">Tells whether a plan has this node at another address. Only queries may depend on it.</param>
    public PlacementCoordinator(Func<RegionPlan, bool> hasMoved)
        : base(new PlanState(new RegionPlan(), null))
    {
        _api = new StateMachineApi(this);
        _moves = new MoveScheduler(_api, Effects, Apply, ((IInternalActor)this).ActorContext.System.Serialization);
        Command<NodeHeartbeat>((state, node) => OnHeartbeat(state, node));
        Query<GetPlan>((state, query) =>
            UpdateSince(state, query.Known) with { IsFromMovedNode = hasMoved(state.Plan), LastShard = LastShardOf(state) });
        Query<ShowPlan>(static (state, _) => state.Plan);
        Query<ReadPlan>((state, query) =>
            PackedPlan.PageOf(state.Plan, query) with { IsFromMovedNode = hasMoved(state.Plan), LastShard = LastShardOf(state) });
        Command<ReplicaAdded>((state, done) => WithoutReply(_moves.OnReplicaAdded(state, done)));
        Command<ReplicaRemoved>((state, done) => WithoutReply(_moves.OnReplicaRemoved(state, done)));
        Command<EffectGivenUp>(
            (state, failed) => WithoutReply(
                failed.Message is RunHandover effect
                    ? _moves.RetryHandover(state, effect.Handover.Number)
                    : _moves.OnEffectGivenUp(state, failed.Message)));
        Command<ReplicaLost>((state, lost) => WithoutReply(state.Plan.IsRecovering ? state : _moves.OnReplicaLost(state, lost)));
        Command<UnplannedMember>((state, found) => WithoutReply(_moves.OnUnplannedMember(state, found)));
        Command<ReplicaKept>((state, kept) => (_moves.OnReplicaKept(state, kept), true));
        Command<ReplicaReleased>((state, released) => (_moves.OnReplicaReleased(state, released), true));
        Command<PauseMoves>((state, command) => AdvanceAndReply(state.WithNextPlan(state.Plan with { IsHeld = command.IsHeld })));
        Command<EnableDecisions>(SwitchToDecisions);
        Command<RecordBootstraps>((state, command) =>
        {
            var next = BootstrapRecords.Record(state, command, Apply.UtcNow);
            return (next, next.Plan.RecordsBootstraps);
        });
        Command<DismissNode>(Dismiss);
        Command<DismissPods>(Dismiss);
        Command<MoveMember>(MoveManually);
        DeclareGrowth();
        DeclareRecovery();
        DeclareSubscribers();
        Snapshot(static state => state, static state => state);
    }

    private void DeclareGrowth()
    {
        Query<ShowLoad>(static (state, _) => new RegionLoad([.. state.Growth?.Loads.Values ?? []]));
        Command<ShardStatsReport>((state, report) =>
        {
            report = report with { Loads = [.. report.Loads.Select(AtFeatureLevel)] };
            var growth = (state.Growth ?? new GrowthState(report.Limits)).WithReport(report, state.Plan, Apply.ClusterTime);
            return WithoutReply(_moves.Advance(state with { Growth = growth }));
        });
        Command<ReserveShardNumbers>(static (state, command) =>
            WithoutReply(state with { Growth = (state.Growth ?? new GrowthState(new GrowthSettings())).Reserve(command.Numbers) }));
        Command<HandoverCompleted>((state, done) =>
            WithoutReply(_moves.Advance(_moves.StartNewHandovers(state, _moves.SplitMerge(state).CompleteHandover(done)))));
        Command<SplitShard>((state, command) => _moves.SplitMerge(state).SplitRefusal(command.Shard) is { } reason
            ? (state, Fail($"Shard {command.Shard} can't split: {reason}."))
            : AdvanceAndReply(_moves.StartNewHandovers(state, _moves.SplitMerge(state).Split(command.Shard))));
        Command<MergeShard>((state, command) => _moves.SplitMerge(state).MergeRefusal(command.Shard, command.Into) is { } reason
            ? (state, Fail($"Shard {command.Shard} can't merge into {command.Into}: {reason}."))
            : AdvanceAndReply(_moves.StartNewHandovers(state, _moves.SplitMerge(state).Merge(command.Shard, command.Into))));
    }

    /// <summary>Drops the fields that a replica of an earlier release would ignore.</summary>
    private ShardLoad AtFeatureLevel(ShardLoad load) => _api.CommandHas(Feature.SplitsByBusyTime)
        ? load
        : new ShardLoad(load.Shard, load.Slices, load.Aggregates, load.Bytes, load.Commands)
        {
            LacksIdleCore = load.LacksIdleCore && _api.CommandHas(Feature.SplitsNeedIdleCores),
        };

    private void DeclareRecovery()
    {
        var recovery = new PlanRecovery(_api, Apply, _moves);
        DeclareSuccession((state, succession) => succession.IsRecovery ? recovery.OnRecovered(state, succession) : state);
        Command<BeginRecovery>((state, command) =>
        {
            var next = recovery.Begin(state.WithoutPause(Apply.ClusterTime), command);
            return (next, next.Recovery);
        });
        Command<PlaceShards>(static (state, command) => (state.Plan.IsRecovering ? PlanRecovery.Place(state, command) : state, true));
        Command<RecordFindings>((state, found) =>
            recovery.Admits(state, found.OnlyIfBegunAt) ? (PlanRecovery.Record(state, found), true) : (state, false));
        Command<FinishRecovery>((state, command) =>
        {
            var next = recovery.Admits(state, command.OnlyIfBegunAt) ? recovery.Finish(state, command) : state;
            return (next, next.Recovery);
        });
        Command<ShardsResumed>(static (state, _) =>
            (state.Plan.IsSuspended ? state.WithNextPlan(state.Plan with { IsSuspended = false }) : state, true));
        Command<ErasuresRepeated>(static (state, _) =>
            (state.Plan.AwaitsErasures ? state.WithNextPlan(state.Plan with { AwaitsErasures = false }) : state, true));
        Command<SettleErasures>((state, command) => _api.CommandHas(Feature.SettledErasures) && command.UpTo > state.Plan.PurgedUpTo
            ? (state.WithNextPlan(state.Plan with { PurgedUpTo = command.UpTo }), true)
            : (state, true));
        Command<RecordStart>((state, command) =>
        {
            var starts = _api.CommandHas(Feature.SettledErasures) ? new RegionStarts(state.Starts).With(command.UtcTicks) : new([]);
            return (state with { Starts = starts.Times }, starts);
        });
        Command<AdoptSite>((state, command) => (state.Plan.IsRecovering ? recovery.Adopt(state, command) : state, true));
    }

    private void DeclareSubscribers()
    {
        Query<GetSubscriber>(static (state, query) => SubscriberRows.Read(state, query));
        Query<ListSubscribers>(static (state, _) => new SubscriberNames([.. state.Subscribers.Select(static row => row.Name)]));
        Command<WriteSubscriber>((state, command) => SubscriberRows.HasRoomFor(state, command.Row.Name)
            ? SubscriberRows.Write(state, command)
            : (state, Fail($"The region has {SubscriberRows.MaxRows} subscribers, which is the limit. Call RetireProjection for one.")));
        Command<RenewSubscriber>(static (state, command) => SubscriberRows.Renew(state, command));
        Command<RemoveSubscriber>(static (state, command) => SubscriberRows.Remove(state, command));
    }

    private int LastShardOf(PlanState state) =>
        new ShardNumbers(_api.Has(Feature.ShardNumbersByClock)).LastOf(state.Plan, state.Growth?.LastShard ?? 0);

    private PlanUpdate UpdateSince(PlanState state, long known) =>
        new(state.Plan.Version > known ? state.Plan : null) { IsPaused = state.IsPaused && IsSettled(state, known) };

    /// <summary>Returns true if a node has the current plan, and nothing waits for the entries of heartbeats.</summary>
    private bool IsSettled(PlanState state, long known) =>
        state.Plan is { IsFounded: true, IsMoving: false, IsRecovering: false } plan && plan.Version == known
        && state.BalanceAt is null
        && plan.Nodes.All(node => node.UnconfirmedSince is null
            && state.LivenessOf(node, Apply.ClusterTime) is NodeLiveness.Available or NodeLiveness.Leaving)
        && !_moves.SplitMerge(state).AwaitsMerge;

    private static (PlanState Next, object? Reply) WithoutReply(PlanState next) => (next, null);

    private static (PlanState Next, object? Reply) SwitchToDecisions(PlanState state, EnableDecisions command)
    {
        if (!state.Plan.ReplicatesDecisions && !(command.OnlyIfNew && state.Plan.IsFounded))
            state = state.WithNextPlan(state.Plan with { ReplicatesDecisions = true });
        return (state, state.Plan);
    }

    private (PlanState Next, object? Reply) AdvanceAndReply(PlanState state)
    {
        var next = _moves.Advance(state);
        return (next, next.Plan);
    }

    private (PlanState Next, object? Reply) OnHeartbeat(PlanState state, NodeHeartbeat node)
    {
        if (Apply.Version > 2)
            state = BootstrapRecords.Begin(state, Apply.UtcNow);
        if (BootstrapRecords.HasOtherPlan(state.Plan, node))
        {
            // A restore replaces the earlier region on purpose, so a node that returns with an old volume is only left out.
            if (!node.IsBootstrapIdFromStorage || state.Plan.RestoredFrom is null)
                state = BootstrapRecords.WithOtherPlanAt(state, node.Name, hasOtherPlan: true);
            return (state, new PlanUpdate(state.Plan));
        }

        var isVote = node.WantsPause && _api.CommandHas(Feature.PausedHeartbeats) && IsSettled(state, node.Known);
        state = isVote ? state.WithPauseVote(node.Name) : state.WithoutPause(Apply.ClusterTime);
        var mayRevise = _api.CommandHas(Feature.DepartingNodes);
        var hasMoved = state.Plan.Find(node.Name) is { } known && known.Address != node.Address;
        state = Register(state, mayRevise ? node : node.WithoutFollowing());
        if (mayRevise)
            state = _moves.Revise(state, hasMoved ? node.Name : null);
        var next = _moves.Advance(state.RemoveGoneNodes(Apply.ClusterTime));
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
        if (!command.IsLeaving)
            state = state with { DrainedPods = [.. state.DrainedPods.Except(Pods.NamesOf(node))] };
        return AdvanceAndReply(state.WithNextPlan(state.Plan with { Nodes = [.. nodes] }));
    }

    private (PlanState Next, object? Reply) Dismiss(PlanState state, DismissPods command)
    {
        var next = Pods.Dismiss(state, command);
        var reason = !command.IsLeaving ? null
            : !state.Plan.IsFounded || state.Plan.IsRecovering ? "the region is being bootstrapped or recovered. Retry afterwards"
            : !state.Plan.RecordsBootstraps ? "group 0 may have a member that is older than 1.2.0. Upgrade and start all its members"
            : next.DrainedPods.Count > Pods.MaxDrained ? $"{next.DrainedPods.Count} exceed the limit of {Pods.MaxDrained}. Undrain some"
            : null;
        return reason is null ? AdvanceAndReply(next) : (state, Fail($"The pods cannot be drained: {reason}."));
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
            : group.KeptOn.Contains(command.To)
                ? $"{command.To} keeps a superseded replica of the group. Call RegionClient.DiscardSupersededReplicas first"
            : state.Plan.Find(command.To) is null ? $"the region has no node {command.To}"
            : null;
        if (reason is not null)
            return (state, Fail($"A member can't move from {command.From} to {command.To}: {reason}."));
        var next = _moves.StartMove(state, new Move(command.Group, command.To, command.From));
        return (next, next.Plan);
    }

    /// <summary>Applies a heartbeat. If it bootstraps the region from a backup, the handovers that were open at the cut continue.</summary>
    private PlanState Register(PlanState state, NodeHeartbeat node)
    {
        if (!state.Plan.IsFounded && node.Backup is { HasErasures: true })
            state = state with { Plan = state.Plan with { AwaitsErasures = true } };
        var next = state.WithHeartbeat(node, Apply.ClusterTime);
        if (state.Plan.IsFounded || !next.Plan.IsFounded)
            return next;
        if (node.Backup is not { } backup)
        {
            var hasLargeShards = node.WantsLargeShards && _api.CommandHas(Feature.LargeShards);
            return next with { Plan = next.Plan with { HasLargeShards = hasLargeShards, AwaitsErasures = false } };
        }

        next = RestoredPlan.Restore(next, backup, Apply.UtcNow, _moves.Numbers);
        foreach (var handover in next.Plan.Handovers)
            _moves.StartHandover(handover, next.Plan);
        return next;
    }
}
