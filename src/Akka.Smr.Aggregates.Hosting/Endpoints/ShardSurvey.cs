using System.Collections.Concurrent;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Health;
using Akka.Smr.Hosting.Sites;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>Collects the status of every replica of a region into one view. It needs no majority. Thread-safe.</summary>
internal sealed class ShardSurvey(string name, RegionInspector inspector, RegionClient region)
{
    private const string Healthy = "healthy";
    private const string Degraded = "degraded";
    private const string Unavailable = "unavailable";

    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(1.5);

    // A request to a node that is down lasts until the request timeout. Later surveys wait for the same request instead of adding more.
    private readonly ConcurrentDictionary<(int Group, string Address), Task<GroupStatus?>> _pending = new();

    public async Task<ShardsView> Run(RegionPlan plan, SiteSummary? site, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(ReplyTimeout);
        var load = region.GetLoad(timeout.Token);
        var requests = plan.Groups.Select(group => Request(plan, group)).ToList();
        await ((Task)Task.WhenAll(requests.SelectMany(static group => group.Select(static member => member.Status))))
            .WaitAsync(timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        var loads = ((await load.ConfigureAwait(false)).Value?.Shards ?? []).ToDictionary(static shard => shard.Shard);
        var slices = plan.Slices.CountBy(static shard => shard).ToDictionary();
        var shards = plan.Groups.Zip(
            requests,
            (group, members) => Describe(group, members, TargetSize(plan, group), site) with
            {
                Slices = slices.GetValueOrDefault(group.Number),
                Load = loads.GetValueOrDefault(group.Number),
            }).ToArray();

        // A shard that was created for a split may still be bootstrapping. It serves nothing yet.
        var used = plan.Groups.Zip(shards).Where(static pair => !pair.First.IsUnused).Select(static pair => pair.Second.Health).ToList();
        var health = !plan.IsFounded || used.Contains(Unavailable) ? Unavailable : used.Contains(Degraded) ? Degraded : Healthy;
        return new ShardsView(name, health, PlanView.Of(plan), [.. plan.Nodes.Select(node => Describe(node, shards))], shards)
        {
            Detail = RestoreSource.ObstacleIn(plan) is { } obstacle ? $"It cannot start, because {obstacle}" : null,
            Site = site,
        };
    }

    /// <summary>Judges a group at a site that is not the primary. A standby's replicas have no leader, and each can serve reads.</summary>
    private static string HealthOfCopies(RegionGroup group, List<GroupStatus> statuses, SiteSummary site) =>
        site.Kind != SiteRole.Standby || !statuses.Exists(static status => status.IsHealthy) ? Unavailable
        : statuses.Count(static status => status is { IsHealthy: true, MissingEvents: 0 } && status.Warning() is null) < group.Members.Count
            ? Degraded
            : Healthy;

    /// <summary>
    /// Returns the number of members that a group has once it is repaired. A coordinator group of five may stay at three.
    /// </summary>
    private static int TargetSize(RegionPlan plan, RegionGroup group) =>
        Math.Min(group.Number == 0 ? Math.Min(plan.Replicas, 3) : plan.Replicas, plan.Nodes.Count(static node => !node.IsLeaving));

    private static NodeView Describe(RegionNode node, ShardView[] shards)
    {
        var replicas = shards.SelectMany(static shard => shard.Members).Where(member => member.Name == node.Name).ToList();
        return new NodeView(
            node.Name,
            node.Address,
            node.Zone,
            node.IsLeaving,
            replicas.Count == 0 || replicas.Exists(static replica => replica.Answers),
            replicas.Count,
            shards.Count(shard => shard.Leader == node.Name));
    }

    private ShardView Describe(RegionGroup group, (string Name, Task<GroupStatus?> Status)[] requests, int targetSize, SiteSummary? site)
    {
        var replies = Array.ConvertAll(
            requests, static member => (member.Name, Status: member.Status.IsCompletedSuccessfully ? member.Status.Result : null));
        var statuses = replies.Select(static member => member.Status).OfType<GroupStatus>().ToList();
        var leader = statuses.Where(static status => status.Role == "Leader").MaxBy(static status => status.Term);

        // During a move the leader's configuration is ahead of the plan.
        var voters = leader?.Members.Where(static member => member.Kind != "learner").Select(static member => member.Name).ToList() ?? [];
        var replicating = statuses.Where(static status => status.Replicates()).Select(static status => status.Node).ToHashSet();
        var complete = statuses.Where(static status => status is { IsHealthy: true, MissingEvents: 0 })
            .Select(static status => status.Node).Intersect(voters).ToList();
        var health = site is { Kind: not SiteRole.Primary } ? HealthOfCopies(group, statuses, site)
            : leader?.FaultKind == ReplicaFault.HandlerStuck || voters.Count(replicating.Contains) <= voters.Count / 2 ? Unavailable
            : statuses.Exists(static status => status.Warning() is not null) ? Degraded
            : complete.Count >= targetSize && group.Members.Except(complete).All(member => member == group.Leaving) ? Healthy
            : Degraded;
        return new ShardView(
            group.Number,
            inspector.NameOf(group.Number),
            Slices: 0,
            health,
            leader?.Node,
            statuses.Select(static status => status.Term).DefaultIfEmpty().Max(),
            statuses.Select(static status => status.CommitIndex).DefaultIfEmpty().Max(),
            group.Joining,
            group.Leaving,
            Load: null,
            Array.ConvertAll(replies, static member => ShardMemberView.Of(member.Name, member.Status)));
    }

    private (string Name, Task<GroupStatus?> Status)[] Request(RegionPlan plan, RegionGroup group)
    {
        var client = inspector.ClientOf(plan, group.Number);
        return [.. plan.Nodes.Where(node => group.Needs(node.Name)).Select(node => (node.Name, Request(client, group.Number, node)))];
    }

    private Task<GroupStatus?> Request(SmrClient client, int group, RegionNode node)
    {
        var key = (group, node.Address);
        if (_pending.TryGetValue(key, out var pending) && !pending.IsCompleted)
            return pending;
        var request = _pending[key] = StatusOf(client, node);
        _ = request.ContinueWith(_ => _pending.TryRemove(KeyValuePair.Create(key, request)), TaskScheduler.Default);
        return request;
    }

    private static async Task<GroupStatus?> StatusOf(SmrClient client, RegionNode node)
    {
        try
        {
            return await client.StatusOf(new GroupMember(node.Name, node.Address, "voter")).ConfigureAwait(false);
        }
        catch (SmrRejectedException)
        {
            return null;
        }
    }
}

/// <summary>The state of a whole region. The first shard is the coordinator group.</summary>
internal sealed record ShardsView(string Region, string Health, PlanView Plan, NodeView[] Nodes, ShardView[] Shards)
{
    /// <summary>The reason why a restore of the region cannot start; null if there is none.</summary>
    public string? Detail { get; init; }

    /// <summary>The role of this node's site; null if no site follows the region.</summary>
    public SiteSummary? Site { get; init; }
}

/// <summary>A node of a region. <c>Answers</c> is false if it has replicas and none of them has responded.</summary>
internal sealed record NodeView(string Name, string Address, string Zone, bool Dismissed, bool Answers, int Replicas, int Leaders);

internal sealed record ShardView(
    int Number, string Group, int Slices, string Health, string? Leader, long Term, long Commit, string? Joining, string? Leaving,
    ShardLoad? Load, ShardMemberView[] Members);

/// <summary>A replica of a shard. <c>MissingEvents</c> is null while it is not known.</summary>
internal sealed record ShardMemberView(
    string Name, bool Answers, bool Healthy, string? Role, long? Applied, string? Fault, long? MissingEvents)
{
    public static ShardMemberView Of(string name, GroupStatus? status) => new(
        name, status is not null, status?.IsHealthy == true, status?.Role, status?.AppliedIndex, status?.Fault,
        status is { IsCountingEvents: false } ? status.MissingEvents : null)
    {
        HandlerChangeWarning = status?.HandlerChangeWarning,
        FaultKind = ReplicaView.FaultKindOf(status),
        Warning = status?.Warning(),
    };

    /// <summary>See <see cref="GroupStatus.HandlerChangeWarning"/>.</summary>
    public string? HandlerChangeWarning { get; init; }

    /// <summary>The name of the <see cref="ReplicaFault"/>; null if there is none.</summary>
    public string? FaultKind { get; init; }

    /// <summary>See <see cref="ReplicaConditions.Warning"/>.</summary>
    public string? Warning { get; init; }
}
