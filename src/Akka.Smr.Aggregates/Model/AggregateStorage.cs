namespace Akka.Smr.Aggregates;

/// <summary>The place where the shards of a region keep the state of their aggregates.</summary>
public enum AggregateStorage
{
    /// <summary>All aggregates are in memory, and each snapshot contains all of them.</summary>
    Memory,

    /// <summary>
    /// The aggregates are in each replica's table file, and only the active ones are in memory. A region switches when all its nodes have
    /// this setting. The switch cannot be undone.
    /// </summary>
    Disk,
}
