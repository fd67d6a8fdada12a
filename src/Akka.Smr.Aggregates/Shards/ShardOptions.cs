using System.Collections.Concurrent;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>What a shard's state machine is told beside its aggregate.</summary>
internal sealed record ShardOptions
{
    /// <summary>How many aggregates are kept as objects, none at the least; all others cost their serialized bytes. Replicas may differ in it.</summary>
    public int MostAwake { get; init; } = 1000;

    /// <summary>The number of its group.</summary>
    public int Number { get; init; } = 1;

    /// <summary>With how many shards its region was founded. That says which slices it begins with: none, if it came later.</summary>
    public int FirstShards { get; init; } = 1;

    /// <summary>The <see cref="Definitions.DefinitionChecks"/> that were warned of. The shards of a region on one node share it, so that each is told once.</summary>
    public ConcurrentDictionary<string, bool> WarnedOf { get; init; } = new(StringComparer.Ordinal);
}
