namespace Akka.Smr.Protocol.Messages;

/// <summary>To a replica, from a node's reader or from a replica that lacks a chunk: the events behind this one. Answered by <see cref="EventsPage"/>.</summary>
/// <param name="Id">The asker's number for it.</param>
/// <param name="After">The sequence of the last event that the asker has; <see cref="FromFirstLeft"/> for whatever is left.</param>
/// <param name="Wait">How long the answer may take if there are none yet.</param>
internal sealed record ReadEvents(long Id, long After, TimeSpan Wait) : ISmrMessage
{
    public const long FromFirstLeft = -1;

    /// <summary>Whether the asker understands <see cref="EventsAnswer.BeyondEnd"/>. Version 1.0.0 neither sets nor reads it.</summary>
    public bool ChecksPosition { get; init; }

    /// <summary>If not empty, the answer is <see cref="EventsAnswer.NotSubscribed"/> unless this subscription exists.</summary>
    public string Subscription { get; init; } = "";
}

/// <summary>What a replica says to <see cref="ReadEvents"/>.</summary>
internal enum EventsAnswer : byte
{
    /// <summary>Events, in order and without a gap; none if there were none in time.</summary>
    Events = 0,

    /// <summary>The next one is not left. <see cref="EventsPage.First"/> is.</summary>
    Trimmed = 1,

    /// <summary>This replica can't say: another one may.</summary>
    NotHere = 2,

    /// <summary>The group has not published the asker's last event. <see cref="EventsPage.First"/> is the next to be published.</summary>
    BeyondEnd = 3,

    /// <summary>The subscription does not exist. <see cref="EventsPage.First"/> is the oldest retained event.</summary>
    NotSubscribed = 4,
}

/// <summary>From a replica: some events.</summary>
/// <param name="Id">Whose question is answered.</param>
/// <param name="Kind">How.</param>
/// <param name="First">The sequence of the first one.</param>
/// <param name="Events">They, as <see cref="Records.EventBytes"/>.</param>
internal sealed record EventsPage(long Id, EventsAnswer Kind, long First, ReadOnlyMemory<byte> Events) : ILongPollResponse
{
    public bool IsNotHere => Kind == EventsAnswer.NotHere;
}
