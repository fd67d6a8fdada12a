namespace Akka.Smr;

/// <summary>
/// The retention limits for a group's published events. Events beyond a limit are deleted once all named subscriptions have passed them.
/// Only a <see cref="MaxBytes"/> that was set also deletes unread events.
/// </summary>
public sealed record FeedOptions
{
    internal const long DefaultMaxBytes = 1L << 30;

    internal static readonly TimeSpan DefaultMaxAge = TimeSpan.FromDays(7);

    /// <summary>
    /// The maximum size of the events in each member's storage, in bytes; zero for no limit. Unread events beyond the default of 1 GiB are
    /// kept, and degrade the health.
    /// </summary>
    public long MaxBytes { get => ExplicitMaxBytes ?? (IsUnlimitedByDefault ? 0 : DefaultMaxBytes); init => ExplicitMaxBytes = value; }

    /// <summary>The maximum number of events; zero for no limit.</summary>
    public long MaxEvents { get; init; }

    /// <summary>The maximum age of an event, in cluster time; zero for no limit.</summary>
    public TimeSpan MaxAge { get => ExplicitMaxAge ?? (IsUnlimitedByDefault ? default : DefaultMaxAge); init => ExplicitMaxAge = value; }

    /// <summary>If true, and there are named subscriptions, events are deleted as soon as all of them have passed the events.</summary>
    public bool TrimPassed { get; init; }

    /// <summary><see cref="MaxBytes"/> if it was set, and null if it has its default. Regions apply only limits that were set.</summary>
    internal long? ExplicitMaxBytes { get; init; }

    /// <summary><see cref="MaxAge"/> if it was set, and null if it has its default.</summary>
    internal TimeSpan? ExplicitMaxAge { get; init; }

    /// <summary>True if a limit that was not set is zero, as in a region.</summary>
    internal bool IsUnlimitedByDefault { get; init; }

    /// <summary>True if the events are copied to a history. No limit then trims an event that the history lacks.</summary>
    internal bool IsArchived { get; init; }

    /// <summary>Compares the limits, whether they were set or are defaults.</summary>
    public bool Equals(FeedOptions? other) => other is not null
        && (MaxBytes, MaxEvents, MaxAge, TrimPassed) == (other.MaxBytes, other.MaxEvents, other.MaxAge, other.TrimPassed);

    /// <inheritdoc />
    public override int GetHashCode() => (MaxBytes ^ MaxEvents ^ MaxAge.Ticks).GetHashCode();
}
