namespace Akka.Smr;

/// <summary>
/// How long the events are kept that a group has published. What is older or more than this goes once all named subscriptions have passed it; what
/// exceeds <see cref="MaxBytes"/> goes in any case.
/// </summary>
public sealed record FeedOptions
{
    /// <summary>The instance in <see cref="GroupSettings.Feed"/> until that property is set.</summary>
    internal static FeedOptions Unset { get; } = new();

    /// <summary>The most bytes, on the disk of every member; zero for no limit.</summary>
    public long MaxBytes { get; init; } = 1L << 30;

    /// <summary>The most events; zero for any number.</summary>
    public long MaxEvents { get; init; }

    /// <summary>The greatest age, in cluster time; zero for any.</summary>
    public TimeSpan MaxAge { get; init; } = TimeSpan.FromDays(7);

    /// <summary>Whether events go as soon as all named subscriptions have passed them, if there are any.</summary>
    public bool TrimPassed { get; init; }
}
