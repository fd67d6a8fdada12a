namespace Akka.Smr;

/// <summary>The state of both sites, as far as their nodes have answered.</summary>
public sealed record SiteStatus
{
    /// <summary>The site of the node that was asked.</summary>
    public required string Site { get; init; }

    /// <summary>The role of that site.</summary>
    public required SiteRole Role { get; init; }

    /// <summary>The site that is the primary, or is becoming it.</summary>
    public required string Primary { get; init; }

    /// <summary>The nodes of both sites, this site's first.</summary>
    public required IReadOnlyList<SiteNodeStatus> Nodes { get; init; }

    /// <summary>
    /// The groups that the standby follows, sorted by name. A region has one for each shard. Empty if no standby answers.
    /// </summary>
    public required IReadOnlyList<StandbyGroupStatus> Groups { get; init; }

    /// <summary>The primary's time at the standby's last consistent cut; null if it has none.</summary>
    public DateTimeOffset? CutAt { get; init; }

    /// <summary>The reasons why the standby does not keep up, each with its remedy.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>The parts of <see cref="Problems"/> that nodes and replicas have reported. They can quote the application's data.</summary>
    internal IReadOnlyList<string> Quotations { get; init; } = [];

    /// <summary>The sum of the groups' lags in entries.</summary>
    public long LagEntries => Groups.Sum(static group => group.LagEntries);

    /// <summary>The greatest lag of any group; null if there is no group, or if the lag of one is unknown.</summary>
    public TimeSpan? Lag => Groups.All(static group => group.Lag is not null) ? Groups.Max(static group => group.Lag) : null;
}

/// <summary>One node of a site.</summary>
/// <param name="Site">The node's site.</param>
/// <param name="Name">The node's name.</param>
/// <param name="Address">The node's address.</param>
/// <param name="Role">The role of its site as the node knows it; null if the node has not answered.</param>
public sealed record SiteNodeStatus(string Site, string Name, string Address, SiteRole? Role);

/// <summary>The standby's copy of one group, as its most advanced replica has it.</summary>
public sealed record StandbyGroupStatus
{
    /// <summary>The group's name.</summary>
    public required string Group { get; init; }

    /// <summary>The primary's commit index at the last contact.</summary>
    public long PrimaryIndex { get; init; }

    /// <summary>The last index that the standby has stored.</summary>
    public long StoredIndex { get; init; }

    /// <summary>The last index that the standby has applied. It applies entries only up to a consistent cut.</summary>
    public long AppliedIndex { get; init; }

    /// <summary>The number of entries from <see cref="AppliedIndex"/> to <see cref="PrimaryIndex"/>.</summary>
    public long LagEntries { get; init; }

    /// <summary>The time since the primary last had no more than the standby has applied; null if that has never been the case.</summary>
    public TimeSpan? Lag { get; init; }

    /// <summary>True while the replica receives a snapshot or waits for one, and until one replica has all events before it.</summary>
    public bool IsCopying { get; init; }

    /// <summary>The nodes of the standby that run a replica of the group.</summary>
    public IReadOnlyList<string> Replicas { get; init; } = [];

    /// <summary>Those of <see cref="Replicas"/> that are no witnesses.</summary>
    internal IReadOnlyList<string> FullReplicas { get; init; } = [];

    /// <summary>The number of <see cref="FullReplicas"/> that the standby's settings ask for; zero if they do not say.</summary>
    internal int ExpectedReplicas { get; init; }
}
