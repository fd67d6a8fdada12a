namespace Akka.Smr.Model.Health;

/// <summary>The statuses that one node has collected from the members of a group.</summary>
/// <param name="Members">The last known members; empty if none are known. The configuration of a leader that answers replaces them.</param>
/// <param name="Statuses">The answers. A member without one counts as failed.</param>
internal sealed record GroupObservation(IReadOnlyList<GroupMember> Members, IReadOnlyList<GroupStatus> Statuses)
{
    /// <summary>The role of the observer's site. At a standby, <see cref="Members"/> are that site's replicas.</summary>
    public SiteRole Site { get; init; }

    /// <summary>The nodes of the member list. They are judged only while no member is known.</summary>
    public IReadOnlyList<GroupMember> Listed { get; init; } = [];

    /// <summary>The region's intentions for a shard, whose <see cref="Members"/> are those of the plan; null for other groups.</summary>
    public ShardPlacement? Placement { get; init; }

    /// <summary>The members whose nodes were stopped in order a short while ago. They count as failed until they are back.</summary>
    public IReadOnlyList<string> Stopped { get; init; } = [];

    /// <summary>The status of the leader with the highest term; null if no leader has answered.</summary>
    public GroupStatus? Leader => Statuses.Where(RoleNames.IsLeader).MaxBy(static status => status.Term);

    /// <summary>The status whose quorum sizes count: the leader's, or else that of the member that has committed most.</summary>
    public GroupStatus? Newest => Leader ?? Statuses.MaxBy(static status => (status.Replicates(), status.CommitIndex, status.LastLogIndex));

    public GroupStatus? StatusOf(GroupMember member) => Statuses.FirstOrDefault(status => status.Node == member.Name);
}

/// <summary>The part of a region's plan that the health of one shard depends on.</summary>
/// <param name="TargetSize">The number of voters that the shard should have.</param>
/// <param name="Joining">The node that is getting a replica; null for none.</param>
/// <param name="Leaving">The node that is giving up its replica; null for none.</param>
internal sealed record ShardPlacement(int TargetSize, string? Joining, string? Leaving)
{
    /// <summary>True if the shard was created for a split that has not finished.</summary>
    public bool IsNew { get; init; }

    /// <summary>True if a new shard has been bootstrapped, and may have received slices.</summary>
    public bool MayServe { get; init; }
}
