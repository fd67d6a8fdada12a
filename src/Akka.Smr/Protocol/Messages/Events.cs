namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// Asks a replica for the events after a sequence number. Sent by a node's reader, or by a replica that is missing a chunk. The reply is an
/// <see cref="EventsPage"/>.
/// </summary>
/// <param name="Id">The correlation id.</param>
/// <param name="After">
/// The sequence number of the last event that the sender has; <see cref="FromOldest"/> to start at the oldest retained event.
/// </param>
/// <param name="Wait">The maximum time for which the replica waits if there are no events yet.</param>
internal sealed record ReadEvents(long Id, long After, TimeSpan Wait) : ISmrMessage, IReplicaRequest
{
    public const long FromOldest = -1;

    /// <summary>A position that no feed reaches. The answer to it gives the end of the feed.</summary>
    public const long BeyondAnyEvent = long.MaxValue - 1;

    /// <summary>True if the answer may be <see cref="EventsAnswer.BeyondEnd"/>. A replica that fetches a chunk does not set it.</summary>
    public bool ChecksPosition { get; init; }

    /// <summary>True if the sender has a replica of a group outside regions, so that a shard of that name must not serve it.</summary>
    public bool IsOutsideRegions { get; init; }

    /// <summary>If not empty, the answer is <see cref="EventsAnswer.NotSubscribed"/> unless this subscription exists.</summary>
    public string Subscription { get; init; } = "";

    /// <summary>If not null, the page has the next event and then the earlier ones to which it links, newest first.</summary>
    public Records.EventChain? Chain { get; init; }

    /// <summary>True for a purge or a history, which must read while a <see cref="RequestHold"/> applies to other readers.</summary>
    public bool IgnoresHold { get; init; }

    bool IReplicaRequest.NeedsState => true;

    void IReplicaRequest.Refuse(IRefusingReplica replica) => replica.Reply(new EventsPage(Id, EventsAnswer.NotHere, 0, default));
}

/// <summary>The kinds of reply to <see cref="ReadEvents"/>.</summary>
internal enum EventsAnswer : byte
{
    /// <summary>Consecutive events; none if the wait timed out.</summary>
    Events = 0,

    /// <summary>The next event is no longer retained. <see cref="EventsPage.First"/> is the oldest retained event.</summary>
    Trimmed = 1,

    /// <summary>This replica cannot serve the request; another replica may.</summary>
    NotHere = 2,

    /// <summary>The group has not published the sender's last event. <see cref="EventsPage.First"/> is the next to be published.</summary>
    BeyondEnd = 3,

    /// <summary>The subscription does not exist. <see cref="EventsPage.First"/> is the oldest retained event.</summary>
    NotSubscribed = 4,

    /// <summary>
    /// The group was restored without the sender's last event. <see cref="EventsPage.First"/> is the last event that was restored.
    /// </summary>
    NotRestored = 5,
}

/// <summary>The reply to <see cref="ReadEvents"/>.</summary>
/// <param name="Id">The correlation id of the request.</param>
/// <param name="Kind">The kind of reply.</param>
/// <param name="First">The sequence number of the first event.</param>
/// <param name="Events">The events, encoded by <see cref="Records.EventBytes"/>.</param>
internal sealed record EventsPage(long Id, EventsAnswer Kind, long First, ReadOnlyMemory<byte> Events) : ILongPollResponse
{
    /// <summary>True if no event was trimmed, although a restore made the first sequence number greater than one.</summary>
    public bool StartsAfterGap { get; init; }

    /// <summary>The <see cref="Records.ForkHistory.RootIdOf"/> of the group that has published the events; zero if it is unknown.</summary>
    public ulong RootId { get; init; }

    public bool IsUnavailable => Kind == EventsAnswer.NotHere;
}
