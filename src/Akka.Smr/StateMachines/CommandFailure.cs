using Akka.Smr.Calls;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>The value that a handler returns to reject its command without having changed the state.</summary>
[ExtensionApi]
internal sealed record CommandFailure(string Reason, SmrFailure Kind = SmrFailure.Refused)
{
    /// <summary>The application's object for the caller; null for none.</summary>
    public object? Value { get; private init; }

    /// <summary>Creates a refusal with a value. The default reason has none of the value's data, because logs show reasons.</summary>
    public static CommandFailure Of(object value, string? reason)
    {
        ArgumentNullException.ThrowIfNull(value);
        var text = reason is { Length: > 0 } ? reason : value is Enum ? $"{value}" : value.GetType().Name;
        return new CommandFailure(text) { Value = value };
    }

    /// <summary>Creates the failure for an exception, or for a mistake in the application that is found without one.</summary>
    public static CommandFailure Error(string reason) => new(reason, SmrFailure.Threw);

    /// <inheritdoc cref="Error(string)" />
    public static CommandFailure Error(Exception thrown) => Error(CommandRunner.MessageOf(thrown));

    /// <summary>Returns the <see cref="FailureCause"/>. Throws if the value is too large.</summary>
    /// <param name="value">The serialized <see cref="Value"/>; null if there is none.</param>
    public byte[]? CauseWith(byte[]? value) => value switch
    {
        null => FailureCause.Of(Kind),
        { Length: <= FailureCause.MaxValueBytes } => [(byte)Kind, .. value],
        _ => throw new InvalidOperationException(
            $"The refusal's value {Value?.GetType().Name} has {value.Length} bytes, but the limit is {FailureCause.MaxValueBytes}. "
            + "Refuse with less data, or return the data as a reply."),
    };
}
