using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>A command that every type of aggregate handles: it ends the aggregate with an <see cref="AggregateErased"/>.</summary>
internal sealed record EraseAggregate : IRegionMessage;

/// <summary>
/// A command that makes a shard trim its feed now, as far as its subscriptions allow. The reply is the number of the oldest retained event.
/// </summary>
/// <param name="UpTo">The last event that should go. Later events in the same chunk go with it.</param>
internal sealed record PurgeFeed(long UpTo) : IRegionMessage;

/// <summary>A command that makes a shard remove the application's data from the replies that it keeps for retries.</summary>
internal sealed record PurgeReplies : IRegionMessage;

/// <summary>Queries a shard for the number of pending effects whose aggregates have ended. Their messages are in its snapshots.</summary>
internal sealed record CountOrphanedEffects : IRegionMessage;
