namespace Akka.Smr.Node.Rollouts;

/// <summary>What a new node knows about a group or region that follows the cluster; the input of <see cref="ReadinessRules"/>.</summary>
/// <param name="Name">The name of the group or region.</param>
/// <param name="Size">Its <c>bootstrap-expect</c> or <c>expect-nodes</c>.</param>
/// <param name="Address">This node's address.</param>
internal sealed record ReadinessFacts(string Name, int Size, string Address)
{
    /// <summary>The time for which this node has been up in the cluster; null if it is not up.</summary>
    public TimeSpan? UpFor { get; init; }

    /// <inheritdoc cref="GroupSettings.ReadyAfter" />
    public TimeSpan ReadyAfter { get; init; }

    /// <summary>The number of nodes, including this one, that are up, are staying, and may run replicas.</summary>
    public int Hosts { get; init; }

    /// <summary>True if a node with the role runs a release without the group or region.</summary>
    public bool HasNodesWithoutIt { get; init; }

    /// <summary>True if the members have folders, and no node has data or knows of any.</summary>
    public bool IsNew { get; init; }

    /// <summary>True if this node holds a slot, is a voter of the group, or was a member of the region at its start.</summary>
    public bool HasStorage { get; init; }

    /// <summary>True if an earlier verdict was <see cref="ReadinessStep.Excused"/>.</summary>
    public bool WasExcused { get; init; }

    /// <summary>True for a region of which this node knows no shards.</summary>
    public bool AwaitsPlan { get; init; }

    /// <summary>True if another node that is not stopping has <see cref="Protocol.FailedReplicas"/>. It may be a spare.</summary>
    public bool HasFailedNode { get; init; }

    /// <summary>The time since <see cref="ReadinessRules.ShowsFailure"/> was first true; null if it never was.</summary>
    public TimeSpan? FailureSeenFor { get; init; }

    /// <summary>
    /// True if all nodes with the role are up and answer, none is stopping or has a problem with the slots, and those that may run replicas
    /// have the same <c>akka.cluster.app-version</c>.
    /// </summary>
    public bool AreNodesSteady { get; init; }

    /// <summary>The group, or each group of the region.</summary>
    public IReadOnlyList<SurveyedGroup> Groups { get; init; } = [];
}

/// <summary>The answers of one group's replicas.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Size">The number of voters that it should have.</param>
/// <param name="Statuses">The answers.</param>
internal sealed record SurveyedGroup(string Name, int Size, IReadOnlyList<GroupStatus> Statuses);
