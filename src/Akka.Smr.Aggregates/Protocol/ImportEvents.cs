namespace Akka.Smr.Aggregates.Protocol;

/// <summary>
/// To an aggregate, from whoever moves it here out of another system: what has happened to it there. Until the last of it has come the aggregate takes no
/// commands. Its events keep the numbers that they had there. The reply is the number up to which the aggregate has them; what it has is passed over, and after a gap
/// nothing is taken.
/// </summary>
/// <param name="After">The number of the event before the first one; with a snapshot, that of the last event which is in it.</param>
/// <param name="Events">What has happened since.</param>
internal sealed record ImportEvents(long After, IReadOnlyList<PastEvent> Events)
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
internal readonly record struct PastEvent(object Event, long UtcTicks)
{
    /// <summary>The events that have this one's number.</summary>
    public IReadOnlyList<object> Parts => Event is EventGroup group ? group.Events : [Event];
}

/// <summary>The events into which an event adapter has split one stored event; none if it has dropped the event.</summary>
internal sealed record EventGroup(IReadOnlyList<object> Events);

/// <summary>
/// A history that contains an <see cref="EventGroup"/>. Version 1.0.0 cannot apply that, and does not know this type, so the command does
/// not enter the log while a member of that version objects.
/// </summary>
internal sealed record AdaptedHistory(ImportEvents History);

/// <summary>A query for the last imported event number of an imported aggregate that has ended. The reply is zero for other ids.</summary>
internal sealed record GetEndedImport
{
    public static GetEndedImport Instance { get; } = new();
}
