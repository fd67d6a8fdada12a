namespace Akka.Smr.Aggregates.Protocol;

/// <summary>To a shard: a query for one of its aggregates. The reply is what the aggregate replies.</summary>
/// <param name="Id">The aggregate's, within its region.</param>
/// <param name="Message">What is asked.</param>
internal sealed record AggregateQuery(string Id, object Message) : AggregateEnvelope(Id, Message);
