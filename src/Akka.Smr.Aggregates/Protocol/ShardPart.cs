using Akka.Smr.Aggregates.Shards;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>What a shard's snapshot is made of.</summary>
internal interface IShardPart;

/// <summary>Some aggregates of a shard, in its snapshot: their ids, and each as <see cref="AggregateRecordCodec"/> writes it.</summary>
internal sealed record ShardPart(IReadOnlyList<(string Id, ReadOnlyMemory<byte> Life)> Aggregates) : IShardPart
{
    public IReadOnlyList<EndedImport> EndedImports { get; init; } = [];
}
