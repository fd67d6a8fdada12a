using Akka.Actor;

namespace Akka.Smr.Calls;

/// <summary>
/// A command to the aggregate or replicated actor that has called <c>Effects.Execute</c>: the other aggregate has applied the command, or
/// has refused it. Each call gets exactly one.
/// </summary>
/// <param name="Region">The other aggregate's region.</param>
/// <param name="Id">The other aggregate's id.</param>
/// <param name="Command">The command that was passed to <c>Effects.Execute</c>.</param>
public sealed record CommandAnswered(string Region, string Id, object Command) : INoSerializationVerificationNeeded
{
    private readonly object? _value;

    /// <summary>True if the command was applied. False if it was refused, and so has changed nothing.</summary>
    public bool IsDone => Refusal is null;

    /// <summary>The reply, if the command was applied.</summary>
    /// <exception cref="InvalidOperationException">The reply was too large, has been purged, or could not be deserialized.</exception>
    public object? Value
    {
        get => ValueLoss is null
            ? _value
            : throw new InvalidOperationException($"The reply to {Command.GetType().Name} is not available. {ValueLoss}");
        init => _value = value;
    }

    /// <summary>The reason for the refusal; null if the command was applied.</summary>
    public string? Refusal { get; init; }

    /// <summary>The value that the handler has passed to <c>Refuse</c>; null if it gave none.</summary>
    public object? RefusalValue { get; init; }

    /// <summary>The reason why the reply to a command that was applied is missing; null if it is not.</summary>
    internal string? ValueLoss { get; init; }

    /// <summary>The reply or the refusal's value, whichever applies.</summary>
    internal object? Content => IsDone ? _value : RefusalValue;

    /// <summary>Prints only the members that apply to the outcome.</summary>
    public override string ToString() => $"CommandAnswered {{ Region = {Region}, Id = {Id}, Command = {Command}, "
        + (IsDone ? $"Value = {ValueLoss ?? _value} }}" : $"Refusal = {Refusal} }}");

    /// <summary>Returns the same outcome without its <see cref="Content"/>.</summary>
    internal CommandAnswered WithoutContent(string reason) => IsDone
        ? new(Region, Id, Command) { ValueLoss = reason }
        : new(Region, Id, Command) { Refusal = $"{Refusal} (Its value is not available. {reason})" };
}
