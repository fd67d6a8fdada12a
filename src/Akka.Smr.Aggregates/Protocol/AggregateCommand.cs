namespace Akka.Smr.Aggregates.Protocol;

/// <summary>To a shard: a command for one of its aggregates. The reply is what the aggregate replies.</summary>
/// <param name="Id">The aggregate's, within its region.</param>
/// <param name="Message">What it is to do.</param>
internal sealed record AggregateCommand(string Id, object Message) : AggregateEnvelope(Id, Message);
