using System.Collections.Immutable;

namespace Akka.Smr.Protocol.Sites;

/// <summary>
/// The reports of a node's replicas and regions to its site, sorted by name. They are immutable, so that they cannot change during a step
/// of the site.
/// </summary>
internal sealed record LocalReports
{
    public static readonly LocalReports None = new();

    /// <summary>The regions that were started on this node, by name.</summary>
    public ImmutableSortedDictionary<string, ISiteParticipant> Regions { get; init; } = ByName<ISiteParticipant>();

    /// <summary>The regions whose plans say that they were stopped for a switch-over, with the term and the plan's version.</summary>
    public ImmutableSortedDictionary<string, (long Term, long Version)> Prepared { get; init; } = ByName<(long, long)>();

    /// <summary>The shards that run on this node, by region. A region is absent until it has had a plan or a cut.</summary>
    public ImmutableSortedDictionary<string, HostedShards> Hosted { get; init; } = ByName<HostedShards>();

    /// <summary>The last report of each replica that runs on this node, by group name.</summary>
    public ImmutableSortedDictionary<string, ReplicaProgress> Replicas { get; init; } = ByName<ReplicaProgress>();

    /// <summary>The replicas with empty storage that the site keeps from bootstrapping, by group name.</summary>
    public ImmutableSortedDictionary<string, (string Owner, TimeSpan Since)> Waiting { get; init; } = ByName<(string, TimeSpan)>();

    /// <summary>The groups and regions that a replica on this node has found or bootstrapped.</summary>
    public ImmutableSortedSet<string> Joined { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    private static ImmutableSortedDictionary<string, T> ByName<T>() => ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal);
}
