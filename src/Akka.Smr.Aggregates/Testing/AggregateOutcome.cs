namespace Akka.Smr.Aggregates.Testing;

/// <summary>The outcome of a command in a test.</summary>
/// <param name="Events">The persisted events, in order; empty if the command was refused.</param>
/// <param name="Reply">The reply to the caller; null if the command was refused.</param>
/// <param name="Refusal">The reason for the refusal, or the message of the handler's exception; null if the command succeeded.</param>
public sealed record AggregateOutcome(IReadOnlyList<object> Events, object? Reply, string? Refusal);
