using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Calls;

/// <summary>
/// The effect that <c>Effects.Execute</c> starts: a command for an aggregate. A test finds it among the pending effects.
/// </summary>
/// <param name="Region">The aggregate's region.</param>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Command">A command of that aggregate.</param>
public sealed record AggregateCall(string Region, string Id, object Command)
{
    /// <summary>Checks the arguments of <c>Effects.Execute</c>.</summary>
    /// <param name="region">The aggregate's region.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="command">The command.</param>
    /// <param name="handlesAnswer">True if the caller has a handler for <see cref="CommandAnswered"/>.</param>
    internal static AggregateCall Create(string region, string id, object command, bool handlesAnswer)
    {
        ArgumentException.ThrowIfNullOrEmpty(region);
        ArgumentException.ThrowIfNullOrEmpty(id);
        ArgumentNullException.ThrowIfNull(command);
        Identifiers.ThrowIfMalformed(id, "aggregate id");
        Identifiers.ThrowIfTooLong(id, "aggregate id");
        return handlesAnswer
            ? new AggregateCall(region, id, command)
            : throw new InvalidOperationException(
                $"Cannot execute {command.GetType().Name}: no handler would get its answer. "
                + $"Declare Command<{nameof(CommandAnswered)}>(...) in the constructor.");
    }
}
