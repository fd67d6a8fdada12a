namespace Akka.Smr;

/// <summary>An event that a state machine has published.</summary>
/// <param name="Sequence">Its place in the group's feed, from 1, without gaps.</param>
/// <param name="PublishedAt">The wall clock of the leader that logged its command: for information only, since it may jump.</param>
/// <param name="Event">What was published.</param>
public sealed record PublishedEvent(long Sequence, DateTimeOffset PublishedAt, object Event);
