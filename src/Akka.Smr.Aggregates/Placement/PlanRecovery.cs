using Akka.Smr.Aggregates.Plans;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// The coordinator's part in a recovery. The plan and the shards may each have lost the end of their logs, so the plan stands still while
/// the operator's call finds out what the shards hold.
/// </summary>
internal sealed class PlanRecovery(StateMachineApi api, ApplyContext apply, MoveScheduler moves)
{
    // The lost part of the log may have used further numbers, and nodes may still store data under them.
    private const int ShardNumberGap = 100;
    private const long HandoverNumberGap = 1_000_000;

    public PlanState OnRecovered(PlanState state, Succession succession)
    {
        succession.SuspendsScheduledWork = false;
        var members = succession.Members.Select(static member => new RegionNode(member.Name, member.Address, "")).ToList();
        var recovery = state.Recovery is { IsFinished: false } unfinished ? unfinished : new RecoveryState();
        var growth = state.Growth ?? new GrowthState(new GrowthSettings());
        var numbers = new ShardNumbers(api.Has(Feature.ShardNumbersByClock));
        var lastShard = numbers.LastOf(state.Plan, Math.Max(growth.LastShard, state.Plan.InitialShards));
        return StopForRecovery(
            state with
            {
                Plan = Place(state.Plan, new ShardPlacement(0, members)),
                Growth = growth with
                {
                    LastShard = numbers.LastSkipped(lastShard, succession.UtcMicroseconds, withoutClock: lastShard + ShardNumberGap),
                    LastHandover = Math.Max(growth.LastHandover + HandoverNumberGap, succession.UtcMicroseconds),
                },
            },
            recovery with { MinVersion = succession.UtcMicroseconds });
    }

    public PlanState Begin(PlanState state, BeginRecovery command)
    {
        // The new version tells the other nodes that a release is running.
        var isRecorded = api.CommandHas(Feature.RecordedPreparation);
        if (isRecorded && command.IsRelease)
            return state.Plan.IsRecovering ? state.WithNextPlan(state.Plan) : state;
        var isOnlyPrepared = isRecorded && (!state.Plan.IsRecovering || state.Plan.PreparedIn == command.PreparedIn);
        var recovery = (state.Recovery ?? new RecoveryState()) with { BegunAt = apply.ClusterTime };
        return StopForRecovery(state, recovery, isOnlyPrepared ? command.PreparedIn : null);
    }

    /// <summary>Returns true during a recovery, unless the command belongs to the release of an earlier one.</summary>
    public bool Admits(PlanState state, TimeSpan? onlyIfBegunAt) => state.Plan.IsRecovering
        && (onlyIfBegunAt is null || onlyIfBegunAt == state.Recovery?.BegunAt || !api.CommandHas(Feature.RecordedPreparation));

    private PlanState StopForRecovery(PlanState state, RecoveryState recovery, long? preparedIn = null)
    {
        foreach (var (id, _) in api.Effects.ToList())
            api.RemoveEffect(id);

        // Replacement nodes must not bootstrap a shard again, which would make a lost shard look like an empty one.
        var plan = state.Plan with
        {
            IsRecovering = true,
            PreparedIn = preparedIn,
            Groups = [.. state.Plan.Groups.Select(static group => group with { HasMoved = group.HasMoved || !group.IsUnused })],
        };
        return state.WithNextPlan(plan) with
        {
            Recovery = recovery with { LastHandover = state.Growth?.LastHandover ?? 0 },

            // The replacement nodes, or those of the other site, may be pods with the same names.
            DrainedPods = [],
        };
    }

    public static PlanState Place(PlanState state, PlaceShards command)
    {
        var plan = command.Shards.Aggregate(state.Plan, Place);
        return state with { Plan = plan with { Version = Math.Max(state.Plan.Version + 1, state.Recovery!.MinVersion) } };
    }

    private static RegionPlan Place(RegionPlan plan, ShardPlacement placement)
    {
        var known = plan.Find(placement.Shard);
        var group = (known ?? new RegionGroup(placement.Shard, [])) with
        {
            Members = [.. placement.Members.Select(static node => node.Name)],
            MembersSinceRecovery = [.. placement.Members.Select(static node => node.Name)],
            KeptOn = [],
            Joining = null,
            Leaving = null,
            IsLeavingEarly = false,
            HasMoved = true,
        };
        return plan with
        {
            FoundedWith = known is null && plan.IsFounded ? plan.InitialShards : plan.FoundedWith,
            Groups = [.. plan.Groups.Where(other => other != known).Append(group).OrderBy(static other => other.Number)],
            Nodes = [.. plan.Nodes.UnionBy(placement.Members, static node => node.Name).OrderBy(
                static node => node.Name, StringComparer.Ordinal)],
        };
    }

    public static PlanState Record(PlanState state, RecordFindings found)
    {
        if (found is { RecoveredShards: [], Doubts: [], AbandonedShards: [] })
            return state;
        var before = state.Recovery!.IsFinished
            ? state.Recovery with { RecoveredShards = [], LostShards = [], Doubts = [] }
            : state.Recovery;
        var plan = state.Plan with { AbandonedShards = [.. state.Plan.AbandonedShards.Union(found.AbandonedShards).Order()] };
        return state.WithNextPlan(plan) with
        {
            Recovery = before with
            {
                IsFinished = false,
                RecoveredShards = [.. before.RecoveredShards.Union(found.RecoveredShards).Order()],
                LostShards = [.. before.LostShards.Union(found.LostShards).Order()],
                Doubts = before.Doubts.Count == 0
                    ? found.Doubts
                    : [.. before.Doubts.Select(
                        (doubt, slice) => found.Doubts.ElementAtOrDefault(slice) is > 0 and var later ? later : doubt)],
            },
        };
    }

    /// <summary>Moves the plan to the site that has become the primary. That happens during a recovery, so nothing else moves.</summary>
    public PlanState Adopt(PlanState state, AdoptSite command)
    {
        var (plan, now) = (state.Plan, apply.ClusterTime);
        var groups = plan.Groups.Where(group => !command.UnusedShards.Contains(group.Number)).ToList();
        var nodes = plan.Nodes.Where(node => !command.Nodes.Contains(node.Name) || groups.Exists(group => group.Needs(node.Name))).ToList();

        // Data that this site has outside the members is a standby's copy, so it may be erased.
        if (nodes.Count < plan.Nodes.Count)
            groups = groups.ConvertAll(static group => group with { MembersSinceRecovery = [] });
        return state with
        {
            Plan = plan with
            {
                Version = Math.Max(plan.Version + 1, state.Recovery!.MinVersion),
                IsRecovering = plan.IsFounded,
                Groups = groups,
                Handovers = [.. plan.Handovers.Where(handover => !command.UnusedShards.Contains(handover.To))],

                // A standby sends no heartbeats, so its nodes would count as gone.
                Nodes = [.. nodes.Select(node => node with { HeardAt = now })],
            },
        };
    }

    public PlanState Finish(PlanState state, FinishRecovery command)
    {
        var (recovery, growth) = (state.Recovery!, state.Growth ?? new GrowthState(new GrowthSettings()));
        var lastHandover = Math.Max(growth.LastHandover, command.LastHandover);
        var plan = state.Plan with
        {
            // A restore continues the numbers of handovers from the version.
            Version = Math.Max(Math.Max(state.Plan.Version + 1, recovery.MinVersion), lastHandover),
            FoundedWith = state.Plan.InitialShards,
            IsRecovering = false,
            PreparedIn = null,
            IsSuspended = state.Plan.IsSuspended || recovery is { IsFinished: false, RecoveredShards.Count: > 0 },
            Slices = command.Slices,
            Handovers = [],

            // Every remaining shard has answered, so it is bootstrapped. It may have events even if it has no slices.
            Groups = [.. state.Plan.Groups.Where(group => !state.Plan.AbandonedShards.Contains(group.Number))
                .Select(static group => group with { IsUnused = false })],
        };
        moves.ResumeMoves(plan);
        return moves.Advance(state with
        {
            Plan = plan,
            Recovery = recovery with { IsFinished = true },
            Growth = new GrowthState(growth.Limits)
            {
                Able = growth.Able,
                LastHandover = lastHandover,
                LastShard = Math.Max(growth.LastShard, state.Plan.LastNumber),
            },
        });
    }
}
