namespace Akka.Smr.Events;

/// <summary>Controls what a stream of events does about events that it cannot deliver.</summary>
public sealed record EventStreamOptions
{
    internal static EventStreamOptions Default { get; } = new();

    /// <summary>
    /// The stream's name in the metric <c>smr.projection.lag</c>. Null uses the name of its subscription, if it has one.
    /// </summary>
    public string? Name { get; init; }

    /// <summary>
    /// If true, a stream that starts from the beginning or with a new subscription fails with <see cref="SmrEventsGoneException"/> if
    /// events were trimmed. By default it logs a warning and starts at the oldest retained event. A resumed stream always fails if events
    /// that it needs were trimmed.
    /// </summary>
    public bool FailIfTrimmed { get; init; }

    /// <summary>
    /// Called for each event that cannot be deserialized. If it returns true, the stream logs a warning and skips the event. Otherwise,
    /// and by default, the stream delivers the earlier events and then fails. It may be called ahead of delivery, and from several threads.
    /// </summary>
    public Func<SmrUnreadableEventException, bool>? SkipUnreadable { get; init; }

    /// <summary>Decodes the payloads instead of their serializers; null to use those.</summary>
    internal Func<ReadOnlyMemory<byte>, object?>? Decode { get; init; }

    /// <summary>True for a region's history, which must read the erasures that a restored region repeats before it serves.</summary>
    internal bool IsOfHistory { get; init; }

    /// <summary>Shared with a consumer that collects batches, so that the lag includes them; null for any other consumer.</summary>
    internal ReaderBacklog? Backlog { get; init; }
}
