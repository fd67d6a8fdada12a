using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Answers the leader's question whether this member can apply an event. The leader sends the event as if it were a command, before it logs
/// the first decision with an event of that type.
/// </summary>
internal sealed class EventSupportCheck(AggregateDefinition definition) : Handler(typeof(EventSample), isQuery: false)
{
    public override IEnumerable<Type> MessageTypes => [];

    protected override bool IsHidden => true;

    public override string? ValidationError(object message) =>
        definition.AsHandledEvent(((EventSample)message).Message).GetType() is var type && definition.IsEvent(type)
            ? null
            : $"The event {type} has no handler here.";

    public override object? Run(object message) => throw new InvalidOperationException("An event cannot be sent as a command.");
}
