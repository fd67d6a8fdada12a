namespace Akka.Smr.Events;

/// <summary>The position from which a stream reads its next page.</summary>
/// <param name="After">The last event that the reader has; null to start at the oldest retained event.</param>
internal sealed record FeedPosition(long? After)
{
    /// <summary>The subscription whose position must be looked up first.</summary>
    public string? Subscription { get; init; }

    /// <summary>The timestamp that the event at <see cref="After"/> must have, until it is verified.</summary>
    public long? Timestamp { get; init; }

    /// <summary>The root id of the group in which the stream has found its position; zero if it is unknown.</summary>
    public ulong RootId { get; init; }

    public static FeedPosition Beginning(EventStreamOptions options) => new(options.FailIfTrimmed ? 0 : (long?)null);
}
