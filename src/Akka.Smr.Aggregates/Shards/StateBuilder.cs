using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Extensibility;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Hashes;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Computes an aggregate's next state from its events, in the same way on the leader and on every other replica.</summary>
internal sealed class StateBuilder(
    AggregateBase aggregate, StateCopies copies, ApplyContext apply, Akka.Serialization.Serialization serialization)
{
    private readonly AggregateDefinition _definition = aggregate.Definition;
    private readonly EntityStateCodec _states = new(serialization, aggregate.Definition.StateType);

    /// <inheritdoc cref="ShardOptions.TriesDeterminism" />
    public required bool TriesDeterminism { get; init; }

    public required StateHasher Hasher { get; init; }

    public required TrialRuns Trials { get; init; }

    public InitialState Initial => field ??= new InitialState(_definition.Initial, _states);

    private CopyTrial CopyTrial => field ??= new(aggregate, Trials, serialization);

    private DeterminismTrial DeterminismTrial => field ??= new(Trials, Hasher);

    public object? StateOf(AggregateRecord? record) => record is null ? _definition.Initial : record.State;

    public object? PrivateState(AggregateRecord? record) => StateCopy.Of(copies.Rebound(StateOf(record)));

    /// <summary>Returns a private copy of the state to which a change's events apply.</summary>
    public object? StartOfEvents(AggregateChange change, AggregateRecord? record) => StartOfEvents(change, record, out _, out _);

    /// <summary>Applies a change's events on the leader. Throws if a trial shows that other replicas would get another result.</summary>
    public object? DecideEvents(AggregateChange change, AggregateRecord? record, object[] events, AggregateTurn turn)
    {
        events = _definition.UpcastInFamily(events) ?? events;
        var start = StartOfEvents(change, record, out var hasDelegates, out var hasServices);
        if ((hasDelegates || hasServices) && events.Length > 0)
            CopyTrial.Run(StateOf(change.StartState.IsEmpty ? record : null), events, turn);
        if (TriesDeterminism && DeterminismTrial.AreDue(events))
            DeterminismTrial.Run(StartOfEvents(change, record), StartOfEvents(change, record), events, turn);
        if (_definition.HasUnreachableEventHandler)
            ThrowIfUnreachableHandlerMatters(change, record, events, turn);
        return RunEventHandlers(start, events);
    }

    public object? RunEventHandlers(object? state, ReadOnlySpan<object> events)
    {
        apply.BeginEvents();
        aggregate.State = state;
        foreach (var @event in events)
            _definition.HandlingOf(@event).Apply(@event);
        var result = aggregate.State;
        copies.Derive(state, result);
        return result;
    }

    /// <summary>A region with data starts in spite of a handler that never runs, so the leader checks each such event.</summary>
    private void ThrowIfUnreachableHandlerMatters(AggregateChange change, AggregateRecord? record, object[] events, AggregateTurn turn)
    {
        if (Array.Find(events, one => _definition.UnreachableHandlingOf(one) is not null) is not { } hidden)
            return;
        var actual = Hasher.Of(Trials.ResultOf(StartOfEvents(change, record), events, turn));
        var intended = Hasher.Of(Trials.ResultOfUnreachable(StartOfEvents(change, record), events, turn));
        if (actual.Full == intended.Full)
            return;
        throw new InvalidOperationException(
            $"The handler of {_definition.UnreachableHandlingOf(hidden)!.Type.Name} never runs, because that of "
            + $"{_definition.HandlingOf(hidden).Type.Name} is declared earlier, and it would give another state. Delete it, or declare it "
            + "first. The latter needs a new [StateMachineVersion] if such events are stored.");
    }

    private object? StartOfEvents(AggregateChange change, AggregateRecord? record, out bool hasDelegates, out bool hasServices)
    {
        (hasDelegates, hasServices) = (false, false);
        return change.StartState.IsEmpty || Initial.Matches(change.StartState.Span)
            ? copies.ForEvents(change.StartState.IsEmpty ? record : null, out hasDelegates, out hasServices)
            : _states.Decode(change.StartState);
    }
}
