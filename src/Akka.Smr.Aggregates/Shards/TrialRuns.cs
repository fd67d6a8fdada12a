using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Fidelity;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Runs event handlers ahead of their real run, which then finds the same events, timers and random numbers.</summary>
internal sealed class TrialRuns(AggregateBase aggregate, ApplyContext apply)
{
    /// <summary>Returns the state after some events, on the leader.</summary>
    public object? ResultOf(object? state, object[] events, AggregateTurn current) =>
        ResultOf(state, events, new RecordingTurn(current.Id, current.Metadata, apply), current);

    /// <summary>Returns the state after some events.</summary>
    /// <param name="state">A private copy of the state before them.</param>
    /// <param name="events">The events.</param>
    /// <param name="own">The turn for this run.</param>
    /// <param name="current">The turn to return to.</param>
    public object? ResultOf(object? state, object[] events, AggregateTurn own, AggregateTurn current)
    {
        aggregate.AggregateContext.Enter(own);
        aggregate.State = state;
        apply.BeginEvents();
        try
        {
            foreach (var @event in events)
                aggregate.Definition.HandlingOf(@event).Apply(StateCopy.Of(@event)!);
            return aggregate.State;
        }
        finally
        {
            // The second call restores the seed of the random numbers.
            apply.BeginEvents();
            aggregate.AggregateContext.Enter(current);
        }
    }
}
