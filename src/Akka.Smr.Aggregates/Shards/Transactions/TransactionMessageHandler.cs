using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards.Transactions;

/// <summary>A shard's handler for transaction messages. Whether one is supported depends on the user's messages inside it.</summary>
/// <param name="aggregateHandlers">The handlers of the aggregate.</param>
/// <param name="run">Executes a message.</param>
/// <param name="isQuery">True if the messages are queries.</param>
internal sealed class TransactionMessageHandler<T>(HandlerTable aggregateHandlers, Func<T, object?> run, bool isQuery)
    : Handler(typeof(T), isQuery)
    where T : TransactionMessage
{
    // The shard's own serializer reads these messages, and the aggregate's envelopes declare the types inside them.
    public override IEnumerable<Type> MessageTypes => [];

    public override object? Run(object message) => run((T)message);

    public override string? ValidationError(object message)
    {
        if (((message as QueryAfterLock)?.Query ?? (message as QueryDespiteLock)?.Query) is { } query)
            return ErrorOf(query, isQuery: true);
        foreach (var participant in (message as StepsMessage)?.Participants ?? [])
        {
            foreach (var step in participant.Steps)
            {
                if (step.Message is { } inner && ErrorOf(inner, IsQuery || step.Kind == StepKind.Query) is { } error)
                    return $"Step {step.Index} of the transaction cannot run: {error}";
                if (IsQuery && step.Kind == StepKind.Command)
                    return $"Step {step.Index} of a read is a command.";
            }
        }

        return null;
    }

    public override Handler Copy() => new TransactionMessageHandler<T>(aggregateHandlers.Copy(), run, IsQuery);

    private string? ErrorOf(object message, bool isQuery) => aggregateHandlers.Find(message.GetType()) is var handler && handler?.IsQuery == isQuery
        ? null
        : $"{message.GetType()} is {(handler is null ? "not handled" : isQuery ? "a command" : "a query")} here.";
}
