using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>
/// The handlers that every aggregate has for its erasure. An erasure is an ordinary last event, so it keeps its order among the aggregate's
/// events, and the history sees it after all of them.
/// </summary>
internal static class Erasure
{
    private static readonly Decision<object> Decision = new Decision<object> { Events = [new AggregateErased()] }.End().Reply(true);

    public static IReadOnlyList<string> Tags { get; } = [AggregateErased.Tag];

    public static Handler Command() => new Handler<EraseAggregate>(static _ => Decision, isQuery: false);

    public static EventHandling Event() => new EventHandling<AggregateErased>(static _ => { });
}
