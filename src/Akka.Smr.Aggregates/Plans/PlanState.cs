using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>The state of the coordinator group: the plan and the region-wide parameters.</summary>
/// <param name="Plan">The placement plan.</param>
/// <param name="Parameters">
/// The most recently received region parameters (unrelated to Raft terms); null before the first heartbeat.
/// </param>
internal sealed record PlanState(RegionPlan Plan, [property: JsonPropertyName("Terms")] RegionParameters? Parameters) : IRegionMessage
{
    /// <summary>The state for splits and merges; null until a node has reported shard statistics.</summary>
    [OmittedWhileEmpty]
    public GrowthState? Growth { get; init; }

    /// <summary>The current or last recovery; null if there was none.</summary>
    [OmittedWhileEmpty]
    public RecoveryState? Recovery { get; init; }

    /// <summary>
    /// The pods whose nodes are drained from the moment that they register. A pod that is still starting, or that was forgotten while it
    /// was down, could otherwise get replicas just before it is removed.
    /// </summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<string> DrainedPods { get; init; } = [];

    /// <summary>The nodes that have agreed to a pause since the last heartbeat that did not.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<string> PauseVotes { get; init; } = [];

    /// <summary>True once all nodes have agreed. They then monitor each other instead of logging heartbeats, and count as live.</summary>
    [OmittedWhileEmpty]
    public bool IsPaused { get; init; }

    /// <summary>
    /// The cluster time until which no replica moves only for balance; null for none. A rollout's new node is meant for the replicas of the
    /// node that departs next.
    /// </summary>
    [OmittedWhileEmpty]
    public TimeSpan? BalanceAt { get; init; }

    /// <summary>The rows of the subscribers, sorted by name; see <see cref="SubscriberRows"/>.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<SubscriberRow> Subscribers { get; init; } = [];

    /// <inheritdoc cref="RegionStarts" />
    [OmittedWhileEmpty]
    public IReadOnlyList<long> Starts { get; init; } = [];

    public PlanState WithPauseVote(string node)
    {
        List<string> votes = [.. PauseVotes.Union([node])];
        return this with { PauseVotes = votes, IsPaused = Plan.Nodes.All(known => votes.Contains(known.Name)) };
    }

    /// <summary>Discards the votes. If that ends a pause, the silence of each node counts from now.</summary>
    public PlanState WithoutPause(TimeSpan now) => this with
    {
        PauseVotes = [],
        IsPaused = false,
        Plan = IsPaused ? Plan with { Nodes = [.. Plan.Nodes.Select(node => node with { HeardAt = now })] } : Plan,
    };

    /// <summary>Replaces the plan, and gives it the next version.</summary>
    public PlanState WithNextPlan(RegionPlan plan) => this with { Plan = plan with { Version = Plan.Version + 1 } };

    /// <summary>Applies a node's heartbeat. The plan's version increases only if more than the heartbeat time has changed.</summary>
    public PlanState WithHeartbeat(NodeHeartbeat node, TimeSpan now)
    {
        var known = Plan.Find(node.Name);
        if (known is null && node.IsDeparting)
            return this;
        if (!node.IsDeparting && Plan.HasOnlyDepartingNodes)
            return WithoutDepartures().WithHeartbeat(node, now);
        var hasMoved = Plan.RecordsBootstraps && known is not null && known.Address != node.Address;
        var updated = new RegionNode(node.Name, node.Address, node.Zone)
        {
            IsLeaving = known?.IsLeaving ?? false,
            IsDeparting = node.IsDeparting,
            IsRemovable = node.IsRemovable,
            IsOutOfTime = node.IsOutOfTime,
            HeardAt = now,
            ArrivedAt = hasMoved || (known is null && Plan.HasMovedNodes) ? Plan.Version + 1 : known?.ArrivedAt,
        };
        if (known?.Address != node.Address && Pods.NamesOf(updated).Any(DrainedPods.Contains))
            updated = updated with { IsLeaving = true };
        if (!Plan.IsFounded)
            updated = updated with { Backup = node.Backup?.Id };
        var hasChanged = known is null || updated with { HeardAt = known.HeardAt } != known;
        var others = Plan.Nodes.Where(other => other.Name != node.Name)
            .Select(other => hasMoved ? other with { UnconfirmedSince = other.UnconfirmedSince ?? updated.ArrivedAt } : other);
        var plan = Plan with
        {
            Version = Plan.Version + (hasChanged ? 1 : 0),
            Nodes = [.. others.Append(updated).OrderBy(static other => other.Name, StringComparer.Ordinal)],
        };
        if (!plan.IsFounded)
            plan = TryBootstrap(plan, node);
        var balanceAt = Plan.IsFounded && (known is null || node.IsDeparting) && node.Parameters.Follow is { } follow
            ? now + follow.BalanceAfter
            : BalanceAt > now ? BalanceAt : null;
        return (this with { Plan = plan, Parameters = node.Parameters, BalanceAt = balanceAt })
            .WithholdAddresses(now).WithLostNodes(node.OutsideCluster, now);
    }

    /// <summary>Derives a node's liveness from the time since its last heartbeat.</summary>
    public NodeLiveness LivenessOf(RegionNode node, TimeSpan now)
    {
        var silence = now - node.HeardAt;
        var isLive = IsPaused || Parameters is null || silence < Parameters.AwayAfter;
        if (node.IsLeaving || node.IsDeparting)
            return isLive ? NodeLiveness.Leaving : NodeLiveness.Gone;
        return isLive ? NodeLiveness.Available : silence < Parameters!.GoneAfter && !node.IsLost ? NodeLiveness.Away : NodeLiveness.Gone;
    }

    /// <summary>Removes the gone and departing nodes that have no replicas left. A node that returns registers as a new one.</summary>
    public PlanState RemoveGoneNodes(TimeSpan now)
    {
        var removed = Plan.Nodes.Where(node => (node.IsDeparting || LivenessOf(node, now) == NodeLiveness.Gone)
            && !Plan.Groups.Any(group => group.RunsOn(node.Name))).ToList();
        if (removed.Count == 0)
            return this;

        // The names of nodes that follow the cluster are not used again, so they would accumulate.
        var forgotten = removed.Where(static node => node.IsDeparting || node.IsLost).Select(static node => node.Name).ToList();
        var groups = Plan.Groups.Select(group => group.MembersSinceRecovery.Any(forgotten.Contains)
            ? group with { MembersSinceRecovery = [.. group.MembersSinceRecovery.Except(forgotten)] }
            : group);
        var names = removed.ConvertAll(static node => node.Name);
        groups = groups.Select(group => group.KeptOn.Any(names.Contains) ? group with { KeptOn = [.. group.KeptOn.Except(names)] } : group);
        return WithNextPlan(Plan with { Nodes = [.. Plan.Nodes.Except(removed)], Groups = [.. groups] });
    }

    /// <summary>Forgets a stop of all nodes, because they are starting again. A node that is still departing repeats that.</summary>
    private PlanState WithoutDepartures() => WithNextPlan(Plan with
    {
        Nodes = [.. Plan.Nodes.Select(static node => node with { IsDeparting = false, IsRemovable = false, IsOutOfTime = false })],
    });

    /// <summary>Sets <see cref="RegionNode.IsLost"/>. Akka.Cluster's view alone changes nothing: the node must also be silent.</summary>
    private PlanState WithLostNodes(IReadOnlyList<string> outsideCluster, TimeSpan now)
    {
        return Plan.Nodes.Any(IsDue)
            ? WithNextPlan(Plan with { Nodes = [.. Plan.Nodes.Select(node => IsDue(node) ? node with { IsLost = true } : node)] })
            : this;

        bool IsDue(RegionNode node) => outsideCluster.Contains(node.Name) && LivenessOf(node, now) == NodeLiveness.Away;
    }

    /// <summary>Sets <see cref="RegionNode.IsAddressWithheld"/>. The node's next heartbeat clears it.</summary>
    private PlanState WithholdAddresses(TimeSpan now)
    {
        if (!Plan.Nodes.Any(IsDue))
            return this;
        var nodes = Plan.Nodes.Select(node => IsDue(node) ? node with { IsAddressWithheld = true } : node);
        return this with { Plan = Plan with { Version = Plan.Version + 1, Nodes = [.. nodes] } };

        bool IsDue(RegionNode node) => node is { IsAddressWithheld: false, UnconfirmedSince: not null }
            && LivenessOf(node, now) is NodeLiveness.Away or NodeLiveness.Gone;
    }

    /// <summary>Creates the initial placement once the required number of nodes has registered, all with the same backup.</summary>
    private static RegionPlan TryBootstrap(RegionPlan plan, NodeHeartbeat node)
    {
        var coordinator = plan.Find(0) ?? new RegionGroup(0, []);
        if (node.IsCoordinatorMember && !coordinator.Members.Contains(node.Name))
            coordinator = coordinator with { Members = [.. coordinator.Members, node.Name] };
        plan = plan with { Groups = [coordinator] };
        var agreeOnBackup = node.Backup?.Id != "" && plan.Nodes.All(other => other.Backup == node.Backup?.Id);
        return agreeOnBackup && plan.Nodes.Count >= node.Parameters.Nodes && coordinator.Members.Count > 0
            ? InitialPlacement.Of(plan with { Replicas = node.Parameters.Replicas }, node.Parameters.Shards)
            : plan;
    }
}
