using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Finds the surviving replicas of shards, recovers the shards that have lost their majority, and corrects their members in the plan.
/// </summary>
/// <remarks>
/// A node runs only the replicas that its plan lists, and the plan may have lost its last moves. So a shard is first placed on every live
/// node that its survivors name, and is recovered only when all those nodes have answered.
/// </remarks>
/// <param name="calls">Makes the requests.</param>
/// <param name="live">The nodes that have sent a heartbeat since the recovery began.</param>
/// <param name="progress">Receives a sentence for each step.</param>
/// <param name="cancellationToken">Cancels the call.</param>
internal sealed class ShardRecoverer(
    RecoveryCalls calls, IReadOnlyList<RegionNode> live, IProgress<string>? progress, CancellationToken cancellationToken)
{
    private const int MaxMembers = Raft.Membership.Configuration.MaxVoters;

    private readonly string[] _addresses = [.. live.Select(static node => node.Address)];

    // For each shard, the live nodes on which it has not been looked for yet.
    private readonly Dictionary<int, Queue<RegionNode[]>> _unsearched = [];

    /// <summary>The last inspection of each shard that has been dealt with.</summary>
    public SortedDictionary<int, RecoveryPlan> Shards { get; } = [];

    /// <summary>The plan that the operator has confirmed.</summary>
    public required RegionRecoveryPlan Inspected { get; init; }

    /// <summary>Recovers those of the located shards that have a survivor but no majority.</summary>
    public async Task Recover(IReadOnlyList<int> shards)
    {
        var placements = await Task.WhenAll(shards.Select(RecoverIfNeeded)).ConfigureAwait(false);
        progress?.Report($"{calls.Settings.Name}: recording the members of {shards.Count} shards.");
        await Place([.. placements.OfType<ShardPlacement>()]).ConfigureAwait(false);
    }

    /// <summary>Inspects shards until all their replicas on live nodes have answered.</summary>
    public async Task Locate(IReadOnlyList<int> shards)
    {
        progress?.Report($"{calls.Settings.Name}: looking for the replicas of {shards.Count} shards.");
        foreach (var shard in shards)
            _unsearched[shard] = new(live.Where(node => calls.Plan.Find(shard)?.Needs(node.Name) != true).Chunk(MaxMembers));
        for (var end = calls.Now + calls.Patience; shards.Count > 0;)
        {
            var plans = await Task.WhenAll(shards.Select(
                shard => calls.ClientOf(shard, _addresses).InspectSurvivors(_addresses, cancellationToken))).ConfigureAwait(false);
            if (calls.UnconfirmedSurvivorIn(plans) is { } problem)
                throw calls.Unavailable($"{problem} Then recover again.");
            foreach (var (shard, plan) in shards.Zip(plans))
                Shards[shard] = plan;
            var placements = shards.Select(WiderPlacementOf).OfType<ShardPlacement>().ToList();
            await Place(placements).ConfigureAwait(false);
            shards = [.. shards.Where(shard => placements.Exists(placed => placed.Shard == shard) || ReasonToWait(shard) is not null)];
            if (placements.Count > 0)
                end = calls.Now + calls.Patience;
            else if (shards.Count > 0 && calls.Now >= end)
                throw calls.Unavailable($"shard {shards[0]}: {ReasonToWait(shards[0])}");
        }
    }

    private string? ReasonToWait(int shard)
    {
        var plan = Shards[shard];
        if (!plan.NeedsRecovery)
            return null;
        var silent = live.FirstOrDefault(
            node => calls.Plan.Find(shard)?.Needs(node.Name) == true && plan.Survivors.All(survivor => survivor.Name != node.Name));
        return silent is not null ? $"the node {silent.Name} is running, but its replica does not answer. See its log, and recover again."
            : plan.Missing.FirstOrDefault(member => HasGoneSinceInspection(member.Name)) is { } gone
                ? $"the node {gone.Name} was running at the inspection, but sends no heartbeats now. Start it and recover again, or "
                    + "inspect the survivors again to go on without it. If it is running, restart it with the current members of group 0 "
                    + "first in its member list."
            : plan.Source is not null ? plan.Obstacle
            : plan.Survivors.Any(static one => one is { State: SurvivorState.Unusable, Fault: null }) ? plan.Obstacle
            : null;
    }

    /// <summary>The operator has not accepted the loss of a node that answered the inspection, and it may only be restarting.</summary>
    private bool HasGoneSinceInspection(string name) => live.All(node => node.Name != name)
        && Inspected.Shards.Select(static shard => shard.Plan).Append(Inspected.Coordinator)
            .Any(group => group.Survivors.Any(survivor => survivor.Name == name));

    /// <summary>Returns a placement that starts more replicas that may have data; null if there are none.</summary>
    private ShardPlacement? WiderPlacementOf(int shard)
    {
        var (plan, group) = (Shards[shard], calls.Plan.Find(shard));
        if (plan.Source is null)
        {
            return ReasonToWait(shard) is null && _unsearched.GetValueOrDefault(shard)?.TryDequeue(out var nodes) == true
                ? new ShardPlacement(shard, nodes)
                : null;
        }

        var named = plan.LastMembers.Select(static member => member.Name).Prepend(plan.Source);
        var wanted = named.Distinct().Select(name => live.FirstOrDefault(node => node.Name == name)).OfType<RegionNode>().Take(MaxMembers)
            .ToList();
        if (group is not null && wanted.TrueForAll(node => group.Needs(node.Name)))
            return null;
        return plan.NeedsRecovery
            ? new ShardPlacement(shard, [.. wanted.Union(live.Where(node => group?.Needs(node.Name) == true)).Take(MaxMembers)])
            : PlacementOf(shard, plan.LastMembers.UnionBy(wanted.Select(ToMember), static member => member.Name));
    }

    /// <summary>Returns the shard's placement, or null if the plan agrees with its members, perhaps in the middle of a move.</summary>
    private async Task<ShardPlacement?> RecoverIfNeeded(int shard)
    {
        var plan = Shards[shard];
        if (plan.Source is null || calls.Plan.Find(shard) is not { } group)
            return null;
        if (!plan.NeedsRecovery)
        {
            var names = plan.LastMembers.Select(static member => member.Name).ToList();
            return names.TrueForAll(group.Needs) && group.Members.All(name => name == group.Leaving || names.Contains(name))
                ? null
                : PlacementOf(shard, plan.LastMembers);
        }

        // A survivor that is left out drops its data, which may include events that the source lacks.
        var withData = plan.Survivors.Where(static one => one.State is SurvivorState.Running or SurvivorState.Fenced);
        var members = plan.Members.Union(withData.Select(static one => one.Name)).Where(name => name == plan.Source || group.Needs(name));
        var options = new RecoveryOptions { MissingMembersAreStopped = true, Members = [.. members.Take(MaxMembers)] };
        var report = await calls.ClientOf(shard, _addresses).Recover(plan, options, progress, cancellationToken).ConfigureAwait(false);
        Shards[shard] = plan with { RecoveredIndex = report.RecoveredIndex, RecoveredTerm = report.RecoveredTerm };
        return PlacementOf(shard, report.Members);
    }

    private static GroupMember ToMember(RegionNode node) => new(node.Name, node.Address, "");

    private static ShardPlacement PlacementOf(int shard, IEnumerable<GroupMember> members) =>
        new(shard, [.. members.Select(static one => new RegionNode(one.Name, one.Address, "")).DistinctBy(static node => node.Name)]);

    /// <summary>Sends at least one command, which also makes all nodes adopt the plan.</summary>
    private async Task Place(List<ShardPlacement> placements)
    {
        await calls.Place([.. placements]).ConfigureAwait(false);
        await calls.ReadPlan().ConfigureAwait(false);
    }
}
