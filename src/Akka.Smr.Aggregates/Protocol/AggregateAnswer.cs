namespace Akka.Smr.Aggregates.Protocol;

/// <summary>The answer to an <see cref="AggregateCall"/>.</summary>
/// <param name="Id">The aggregate's.</param>
/// <param name="Message">A command of the aggregate.</param>
/// <param name="Born">As in the call.</param>
internal sealed record AggregateAnswer(string Id, object Message, long Born) : AggregateEnvelope(Id, Message);
