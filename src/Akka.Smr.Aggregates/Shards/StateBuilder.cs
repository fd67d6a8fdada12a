using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Extensibility;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Fidelity;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Computes an aggregate's next state from its events, in the same way on the leader and on every other replica.</summary>
internal sealed class StateBuilder(
    AggregateBase aggregate, StateMachineApi shard, ApplyContext apply, Akka.Serialization.Serialization serialization)
{
    private readonly AggregateDefinition _definition = aggregate.Definition;
    private readonly EntityStateCodec _states = new(serialization, aggregate.Definition.StateType);

    public StateHasher Hasher { get; } = shard.HasherOf(aggregate.Definition.StateType, serialization);

    public InitialState Initial => field ??= new InitialState(_definition.Initial, _states);

    public object? StateOf(AggregateRecord? record) => record is null ? _definition.Initial : record.State;

    public object? PrivateState(AggregateRecord? record) => StateCopy.Of(StateOf(record));

    /// <summary>Returns a private copy of the state to which a change's events apply.</summary>
    public object? StartOfEvents(AggregateChange change, AggregateRecord? record) =>
        change.StartState.IsEmpty ? PrivateState(record)
        : Initial.Matches(change.StartState.Span) ? PrivateState(null)
        : _states.Decode(change.StartState);

    public object? RunEventHandlers(object? state, ReadOnlySpan<object> events)
    {
        apply.BeginEvents();
        aggregate.State = state;
        foreach (var @event in events)
            _definition.HandlingOf(@event).Apply(@event);
        return aggregate.State;
    }
}
