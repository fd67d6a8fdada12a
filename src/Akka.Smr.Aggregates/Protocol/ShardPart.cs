using Akka.Smr.Aggregates.Shards;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>A part of a shard's snapshot.</summary>
internal interface IShardPart;

/// <summary>
/// A snapshot part with some aggregates of a shard: their ids and their records as written by <see cref="AggregateRecordCodec"/>.
/// </summary>
internal sealed record ShardPart(IReadOnlyList<(string Id, ReadOnlyMemory<byte> Record)> Aggregates) : IShardPart
{
    public IReadOnlyList<EndedImport> EndedImports { get; init; } = [];

    public IReadOnlyList<BucketEnd> BucketEnds { get; init; } = [];

    public IReadOnlyList<StartState> StartStates { get; init; } = [];

    /// <inheritdoc cref="AggregateStore.HasImportGap" />
    public bool HasImportGap { get; init; }
}
