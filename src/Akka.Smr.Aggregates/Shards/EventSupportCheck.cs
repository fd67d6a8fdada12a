using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Extensibility;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Outlines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Answers the leader's question whether this member can apply an event, and keep the state that results. The leader sends one of the
/// <see cref="EventSamples"/> as if it were a command.
/// </summary>
internal sealed class EventSupportCheck(AggregateDefinition definition, Akka.Serialization.Serialization serialization)
    : Handler(typeof(EventSample), isQuery: false)
{
    private readonly MissingMembers _missing = new(definition.StateType, definition.Initial, serialization);

    public override IEnumerable<Type> MessageTypes => [];

    protected override bool IsHidden => true;

    public override string? ValidationError(object message)
    {
        var sample = (EventSample)message;
        var @event = definition.AsHandledEvent(sample.Message);
        var type = @event.GetType();
        if (!definition.IsEvent(@event))
            return $"The event {type} has no handler here.";
        if (!sample.StartState.IsEmpty)
            return ErrorIn(sample.StartState);
        if (!_missing.AreIn(new StateHashes { Outline = sample.Outline, Doubts = sample.Doubts }, out var isCertain))
            return null;
        return _missing.FindIn(sample.Payload) is { } member
            ? $"The state {definition.StateType} would lose a value here, where the event {type} has no member \"{member}\"."
            : isCertain ? $"The state {definition.StateType} would lose a value here, because it lacks a member that {type} fills."
            : null;
    }

    public override Handler Copy() => new EventSupportCheck(definition, serialization);

    public override object? Run(object message) => throw new InvalidOperationException("An event cannot be sent as a command.");

    private string? ErrorIn(ReadOnlyMemory<byte> initialState)
    {
        try
        {
            new EntityStateCodec(serialization, definition.StateType).Decode(initialState);
            return null;
        }
        catch (UnreadableStateException unreadable)
        {
            return $"The leader's initial state is unreadable here: {unreadable.GetBaseException().Message}";
        }
    }
}
