namespace Akka.Smr.Aggregates.Migration;

/// <summary>
/// Thrown when a persistent actor cannot be migrated because some of its events are neither in the journal nor covered by a snapshot.
/// </summary>
/// <param name="message">Names the actor and the missing events.</param>
public sealed class MissingPastException(string message) : Exception(message);
