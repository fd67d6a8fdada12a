namespace Akka.Smr.Aggregates.Protocol;

/// <summary>The reply to an <see cref="AggregateEffect"/>.</summary>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Message">A command of the aggregate.</param>
/// <param name="CreatedAtIndex">Copied from the effect.</param>
internal sealed record AggregateEffectResult(string Id, object Message, long CreatedAtIndex) : AggregateEnvelope(Id, Message);
