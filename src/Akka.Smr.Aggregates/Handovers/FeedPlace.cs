namespace Akka.Smr.Aggregates.Handovers;

/// <summary>An event in the feed of a shard.</summary>
internal readonly record struct FeedPlace(int Shard, long Offset);
