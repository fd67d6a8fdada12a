namespace Akka.Smr.Aggregates.Histories;

/// <summary>
/// To an aggregate, from whoever moves it here out of another system: what has happened to it there. Until the last of it has come the aggregate takes no
/// commands. Its events keep the numbers that they had there. The reply is the number up to which the aggregate has them; what it has is passed over, and after a gap
/// nothing is taken.
/// </summary>
/// <param name="After">The number of the event before the first one; with a snapshot, that of the last event which is in it.</param>
/// <param name="Events">What has happened since.</param>
internal sealed record History(long After, IReadOnlyList<PastEvent> Events)
{
    /// <summary>The state as of <see cref="After"/>; null if there is no snapshot.</summary>
    public object? Snapshot { get; init; }

    /// <summary>Whether nothing follows: from here on the aggregate takes commands.</summary>
    public bool IsWhole { get; init; }

    /// <summary>Whether the handlers of its events start timers and calls. Only those do that older versions have written: logs must give what they gave.</summary>
    public bool StartsPlans { get; init; }
}

/// <summary>An event that has happened elsewhere.</summary>
/// <param name="Event">What it is here.</param>
/// <param name="UtcTicks">When it has happened.</param>
internal readonly record struct PastEvent(object Event, long UtcTicks);
