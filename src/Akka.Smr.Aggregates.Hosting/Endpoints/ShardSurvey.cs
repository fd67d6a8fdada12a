using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Monitoring;
using Akka.Smr.Hosting.Sites;
using Akka.Smr.Model.Health;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>Collects the status of every replica of a region into one view. It needs no majority. Thread-safe.</summary>
internal sealed class ShardSurvey(ActorSystem system, string name, RegionInspector inspector, RegionClient region)
{
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(1.5);

    // A request to a replica that does not exist yet is lost, and is repeated only after seconds. So each stage has its own poller.
    private readonly ConcurrentDictionary<(int Group, string Address, bool IsBootstrapped, bool IsNew), StatusPoller> _pollers = new();

    public async Task<ShardsView> Run(RegionPlan plan, SiteSummary? site, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(ReplyTimeout);
        var load = region.GetLoad(timeout.Token);
        var replicas = plan.Groups.Select(group => ReplicasOf(plan, group)).ToList();
        var planned = replicas.SelectMany(static group => group.Select(static replica => replica.Poller)).ToHashSet();
        foreach (var gone in _pollers.Where(pair => !planned.Contains(pair.Value)))
            _pollers.TryRemove(gone);
        await Task.WhenAll(planned.Select(static poller => poller.Poll())).ConfigureAwait(false);

        var loads = ((await load.ConfigureAwait(false)).Value?.Shards ?? []).ToDictionary(static shard => shard.Shard);
        var slices = plan.Slices.CountBy(static shard => shard).ToDictionary();
        var judged = plan.Groups.Zip(replicas, (group, members) => Judge(plan, group, members, site)).ToList();
        var shards = judged.Select(shard => shard.View with
        {
            Slices = slices.GetValueOrDefault(shard.View.Number),
            Load = loads.GetValueOrDefault(shard.View.Number),
        }).ToArray();

        var worst = judged.Select(static shard => shard.Level).DefaultIfEmpty().Max();
        var loss = BootstrapRecords.LossIn(plan, name);
        var health = GroupVerdict.NameOf(plan.IsFounded && loss is null ? worst : HealthLevel.Unavailable);
        var answers = replicas.ConvertAll(static group => group.Select(static one => one.Poller.Answer).OfType<GroupStatus>().ToList());
        return new ShardsView(name, health, PlanView.Of(plan), [.. plan.Nodes.Select(node => Describe(node, shards))], shards)
        {
            MayFail = shards.Where(static shard => shard.Number == 0 || shard.Slices > 0).Min(static shard => (int?)shard.MayFail) ?? -1,
            Detail = Remedies.InCommands(RestoreSource.ObstacleIn(plan) is { } obstacle ? $"It cannot start, because {obstacle}" : loss),
            Site = site,
            Upgrade = UpgradeView.Of([.. answers]),
            Following = FollowView.Of([.. answers.SelectMany(static group => group)]) ?? FollowView.OfNode(system, name),
        };
    }

    /// <summary>Returns what the verdict on a group needs to know of the plan.</summary>
    public static ShardPlacement PlacementOf(RegionPlan plan, RegionGroup group, IReadOnlyList<GroupStatus> statuses) =>
        new(TargetSize(plan, group, statuses), group.Joining, group.Leaving)
        {
            IsNew = group.IsUnused,
            MayServe = group.IsBootstrapped && plan.IsHandingOver(group.Number),
        };

    /// <summary>
    /// Returns the number of members that a group has once it is repaired. A region that follows the cluster loses nodes without an
    /// operator's decision, so it needs its size.
    /// </summary>
    private static int TargetSize(RegionPlan plan, RegionGroup group, IReadOnlyList<GroupStatus> statuses) => Math.Min(
        plan.TargetSizeOf(group),
        statuses.Max(static status => status.Following?.Size) ?? plan.Nodes.Count(static node => !node.IsLeaving));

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

    private (ShardView View, HealthLevel Level) Judge(
        RegionPlan plan, RegionGroup group, List<(GroupMember Member, StatusPoller Poller)> replicas, SiteSummary? site)
    {
        var replies = replicas.ConvertAll(static replica => (replica.Member.Name, Status: replica.Poller.Answer));
        var statuses = replies.Select(static reply => reply.Status).OfType<GroupStatus>().ToList();
        var verdict = HealthRules.Judge(new GroupObservation(replicas.ConvertAll(static replica => replica.Member), statuses)
        {
            Site = site?.Kind ?? SiteRole.None,
            Placement = PlacementOf(plan, group, statuses),
            Stopped = StopNotices.Among(system, replicas.Select(static replica => replica.Member)),
        });
        var view = new ShardView(
            group.Number,
            inspector.NameOf(group.Number),
            Slices: 0,
            verdict.Health,
            verdict.Leader,
            statuses.Select(static status => status.Term).DefaultIfEmpty().Max(),
            statuses.Select(static status => status.CommitIndex).DefaultIfEmpty().Max(),
            group.Joining,
            group.Leaving,
            Load: null,
            [.. replies.Select(reply => ShardMemberView.Of(reply.Name, reply.Status, verdict))])
        {
            MayFail = verdict.MayFail,
            Problems = ProblemView.Of(verdict),
        };
        return (view, verdict.Level);
    }

    private List<(GroupMember Member, StatusPoller Poller)> ReplicasOf(RegionPlan plan, RegionGroup group)
    {
        var client = inspector.ClientOf(plan, group.Number);
        return
        [
            .. plan.Nodes.Where(node => group.Needs(node.Name) || group.KeptOn.Contains(node.Name))
                .Select(node => new GroupMember(node.Name, node.Address, KindOf(node)))
                .Select(member => (member, PollerOf(client, group, member))),
        ];

        string KindOf(RegionNode node) => group.Members.Contains(node.Name) ? MemberKinds.Voter : MemberKinds.Learner;
    }

    private StatusPoller PollerOf(SmrClient client, RegionGroup group, GroupMember member) => _pollers.GetOrAdd(
        (group.Number, member.Address, group.IsBootstrapped, group.IsUnused || group.Joining == member.Name),
        _ => new StatusPoller(() => client.StatusWithLinksOf(member), TimeProvider.System) { ReplyTimeout = ReplyTimeout });
}

/// <summary>The state of a whole region. The first shard is the coordinator group.</summary>
internal sealed record ShardsView(string Region, string Health, PlanView Plan, NodeView[] Nodes, ShardView[] Shards)
{
    /// <summary>The number of nodes that may stop, whichever they are, without stopping writes; negative without writes.</summary>
    public int MayFail { get; init; }

    /// <summary>The versions and feature levels of the members that answer.</summary>
    public UpgradeView? Upgrade { get; init; }

    /// <summary>The slots, spares and moves; null unless the region follows the cluster.</summary>
    public FollowView? Following { get; init; }

    /// <summary>The reason why a restore of the region cannot start; null if there is none.</summary>
    public string? Detail { get; init; }

    /// <summary>The role of this node's site; null if no site follows the region.</summary>
    public SiteSummary? Site { get; init; }
}

/// <summary>A node of a region. <c>Answers</c> is false if it has replicas and none of them has responded.</summary>
internal sealed record NodeView(string Name, string Address, string Zone, bool Dismissed, bool Answers, int Replicas, int Leaders);

internal sealed record ShardView(
    int Number, string Group, int Slices, string Health, string? Leader, long Term, long Commit, string? Joining, string? Leaving,
    ShardLoad? Load, ShardMemberView[] Members)
{
    /// <summary>See <see cref="GroupVerdict.MayFail"/>.</summary>
    public int MayFail { get; init; }

    /// <summary>The reasons why the shard is not healthy.</summary>
    public IReadOnlyList<ProblemView> Problems { get; init; } = [];
}

/// <summary>A replica of a shard. <c>MissingEvents</c> is null while it is not known.</summary>
internal sealed record ShardMemberView(
    string Name, bool Answers, bool Healthy, string? Role, long? Applied, string? Fault, long? MissingEvents)
{
    /// <summary>See <see cref="GroupStatus.Storage"/>.</summary>
    public StorageView? Storage { get; init; }

    /// <summary>The member's version and feature levels; null if it reports none.</summary>
    public ReleaseView? Release { get; init; }

    public static ShardMemberView Of(string name, GroupStatus? status, GroupVerdict verdict) => new(
        name, status is not null, status?.IsHealthy == true, status?.Role, status?.AppliedIndex, Remedies.InCommands(status?.Fault),
        status is { IsCountingEvents: false } ? status.MissingEvents : null)
    {
        HandlerChangeWarning = status?.HandlerChangeWarning,
        SetAside = (status?.SetAsideTimers + status?.SetAsideResults) ?? 0,
        ScheduledWorkLoss = status?.ScheduledWorkLoss,
        Origin = OriginView.Of(status),
        Release = ReleaseView.Of(status),
        Storage = StorageView.Of(status?.Storage),
        FaultKind = ReplicaView.FaultKindOf(status),
        Warning = status is null ? null : ProblemView.WarningOf(status, verdict),
    };

    /// <summary>See <see cref="GroupStatus.HandlerChangeWarning"/>.</summary>
    public string? HandlerChangeWarning { get; init; }

    /// <summary>On the leader, the number of timers and results of effects that are set aside.</summary>
    public int SetAside { get; init; }

    /// <summary>See <see cref="GroupStatus.ScheduledWorkLoss"/>.</summary>
    public string? ScheduledWorkLoss { get; init; }

    /// <summary>The origin of the shard; null if the replica does not know it.</summary>
    public OriginView? Origin { get; init; }

    /// <summary>The name of the <see cref="ReplicaFault"/>; null if there is none.</summary>
    public string? FaultKind { get; init; }

    /// <summary>See <see cref="ProblemView.WarningOf"/>.</summary>
    public string? Warning { get; init; }
}
