namespace Akka.Smr;

/// <summary>An event that a state machine has published.</summary>
/// <param name="Sequence">The event's sequence number in the group's feed. Numbers start at 1 and have no gaps.</param>
/// <param name="PublishedAt">
/// The wall-clock time of the leader that logged the command. For information only, because that clock may jump.
/// </param>
/// <param name="Event">The published object.</param>
public sealed record PublishedEvent(long Sequence, DateTimeOffset PublishedAt, object Event);
