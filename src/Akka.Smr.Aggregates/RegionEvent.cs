namespace Akka.Smr.Aggregates;

/// <summary>An event of a region, and where it stands.</summary>
/// <param name="Shard">The number of the shard whose feed it is in. It stays there when its aggregate moves.</param>
/// <param name="Offset">Its place in that feed. It grows from event to event.</param>
/// <param name="Happened">The event.</param>
public sealed record RegionEvent(int Shard, long Offset, AggregateEvent Happened);
