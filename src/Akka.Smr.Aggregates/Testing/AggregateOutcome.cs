using Akka.Smr.Calls;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>The outcome of a command in a test.</summary>
/// <param name="Events">The persisted events, in order; empty if the command was refused.</param>
/// <param name="Reply">The reply to the caller; null if the command was refused.</param>
/// <param name="Refusal">The reason for the refusal, or the message of the handler's exception; null if the command succeeded.</param>
public sealed record AggregateOutcome(IReadOnlyList<object> Events, object? Reply, string? Refusal)
{
    /// <summary>
    /// Tells a refusal, a conflict and an exception apart. It is unspecified after a success, and if a cluster would reject the request.
    /// </summary>
    public SmrFailure Failure { get; init; }

    /// <summary>The value that the handler has passed to <c>Refuse</c>, after serialization; null if it gave none.</summary>
    public object? RefusalValue { get; init; }
}
