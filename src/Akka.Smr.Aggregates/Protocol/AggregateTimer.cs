namespace Akka.Smr.Aggregates.Protocol;

/// <summary>The command that an aggregate's timer runs.</summary>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Message">A command of the aggregate.</param>
/// <param name="Key">The name of the timer within the aggregate.</param>
/// <param name="IsPeriodic">True if the timer fires again.</param>
internal sealed record AggregateTimer(string Id, object Message, string Key, bool IsPeriodic) : AggregateEnvelope(Id, Message);
