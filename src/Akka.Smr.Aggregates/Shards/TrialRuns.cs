using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Copies;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Runs event handlers ahead of their real run, which then finds the same events, timers and random numbers.</summary>
internal sealed class TrialRuns(AggregateBase aggregate, ApplyContext apply)
{
    /// <summary>Returns the state after some events, in a turn that only records timers and effects.</summary>
    public object? ResultOf(object? state, object[] events, AggregateTurn current) =>
        ResultOf(state, events, new RecordingTurn(current.Id, current.Metadata, apply), current);

    /// <summary>Returns the state after some events.</summary>
    /// <param name="state">A private copy of the state before them.</param>
    /// <param name="events">The events.</param>
    /// <param name="own">The turn for this run.</param>
    /// <param name="current">The turn to return to.</param>
    public object? ResultOf(object? state, object[] events, AggregateTurn own, AggregateTurn current) =>
        Run(state, events, own, current, aggregate.Definition.HandlingOf);

    /// <summary>Returns the state after some events if the handlers that never run were declared first.</summary>
    public object? ResultOfUnreachable(object? state, object[] events, AggregateTurn current) => Run(
        state, events, new RecordingTurn(current.Id, current.Metadata, apply), current,
        @event => aggregate.Definition.UnreachableHandlingOf(@event) ?? aggregate.Definition.HandlingOf(@event));

    private object? Run(object? state, object[] events, AggregateTurn own, AggregateTurn current, Func<object, EventHandling> handlingOf)
    {
        aggregate.AggregateContext.Enter(own);
        aggregate.State = state;
        try
        {
            return apply.TryEvents(() =>
            {
                foreach (var @event in events)
                    handlingOf(@event).Apply(StateCopy.Of(@event)!);
                return aggregate.State;
            });
        }
        finally
        {
            aggregate.AggregateContext.Enter(current);
        }
    }
}
