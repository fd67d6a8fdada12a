namespace Akka.Smr.Aggregates.Protocol;

/// <summary>What a timer of an aggregate runs.</summary>
/// <param name="Id">The aggregate's.</param>
/// <param name="Message">A command of the aggregate.</param>
/// <param name="Key">The aggregate's name for the timer.</param>
/// <param name="IsPeriodic">Whether it goes off again.</param>
internal sealed record AggregateTimer(string Id, object Message, string Key, bool IsPeriodic) : AggregateEnvelope(Id, Message);
