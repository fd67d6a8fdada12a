namespace Akka.Smr.Aggregates.Model;

/// <summary>An event in the feed of a shard.</summary>
internal readonly record struct FeedPlace(int Shard, long Offset);
