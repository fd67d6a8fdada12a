using Akka.Smr.Aggregates.Model;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>A command handler that may await before it decides. It runs only where decisions are replicated.</summary>
/// <param name="type">The command's type.</param>
/// <param name="start">Runs the handler for a state and a command.</param>
internal sealed class AsyncHandler(Type type, Func<object?, object, CancellationToken, Task<IDecision?>> start)
    : Handler(type, isQuery: false)
{
    public Task<IDecision?> Start(object? state, object command, CancellationToken cancellationToken) =>
        start(state, command, cancellationToken);

    public override object? Run(object message) => throw new InvalidOperationException(
        $"{message.GetType().Name} has an asynchronous handler, but this shard still replicates commands. "
        + $"Switch the region with {LoggedTexts.SwitchMethod} once all its nodes are upgraded.");
}
