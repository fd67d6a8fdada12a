namespace Akka.Smr.Aggregates.Model;

/// <summary>The position of an event in a shard's feed.</summary>
internal readonly record struct ShardFeedOffset(int Shard, long Offset);
