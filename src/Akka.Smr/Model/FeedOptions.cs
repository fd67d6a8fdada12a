namespace Akka.Smr;

/// <summary>
/// The retention limits for a group's published events. Events beyond the age or count limit are deleted once all named subscriptions have
/// passed them. Events beyond <see cref="MaxBytes"/> are always deleted.
/// </summary>
public sealed record FeedOptions
{
    /// <summary>The instance in <see cref="GroupSettings.Feed"/> until that property is set.</summary>
    internal static FeedOptions Unset { get; } = new();

    /// <summary>The maximum size of the events in each member's storage, in bytes; zero for no limit.</summary>
    public long MaxBytes { get; init; } = 1L << 30;

    /// <summary>The maximum number of events; zero for no limit.</summary>
    public long MaxEvents { get; init; }

    /// <summary>The maximum age of an event, in cluster time; zero for no limit.</summary>
    public TimeSpan MaxAge { get; init; } = TimeSpan.FromDays(7);

    /// <summary>If true, and there are named subscriptions, events are deleted as soon as all of them have passed the events.</summary>
    public bool TrimPassed { get; init; }
}
