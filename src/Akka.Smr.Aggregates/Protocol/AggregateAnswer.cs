namespace Akka.Smr.Aggregates.Protocol;

/// <summary>The reply to an <see cref="AggregateCall"/>.</summary>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Message">A command of the aggregate.</param>
/// <param name="Born">Copied from the effect.</param>
internal sealed record AggregateAnswer(string Id, object Message, long Born) : AggregateEnvelope(Id, Message);
