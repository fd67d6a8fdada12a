using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Clients;

/// <summary>Reads a group's published events, finds positions among them, and changes its subscriptions.</summary>
internal sealed class FeedClient(string group, ProxyCalls calls)
{
    /// <inheritdoc cref="Protocol.Messages.ReadEvents.IgnoresHold" />
    private bool IgnoresHold { get; init; }

    /// <summary>Returns a client whose pages no hold applies to.</summary>
    public FeedClient IgnoringHold() => new(group, calls) { IgnoresHold = true };

    /// <inheritdoc cref="SmrClient.ReadEvents" />
    public async Task<IReadOnlyList<PublishedEvent>> ReadEvents(long? after, CancellationToken cancellationToken = default)
    {
        if (after is { } sequence)
            ArgumentOutOfRangeException.ThrowIfNegative(sequence, nameof(after));
        var entries = await ReadEntries(after, cancellationToken).ConfigureAwait(false);
        entries.RemoveAll(static entry => entry.EndsGap);
        if (entries is [{ Failure: { } failure }, ..])
            throw failure;
        return [.. entries.TakeWhile(static entry => entry.Failure is null).Select(static entry => entry.ToEvent())];
    }

    /// <summary>As <see cref="ReadEvents"/>, but also returns entries for unreadable events and for gaps.</summary>
    public async Task<List<FeedEntry>> ReadEntries(long? after, CancellationToken cancellationToken = default) =>
        (await ReadPage(after, decode: null, cancellationToken).ConfigureAwait(false)).Entries;

    /// <summary>
    /// Reads entries with their <see cref="EventsPage.RootId"/>. Decodes their payloads with a function instead of their serializers unless
    /// that is null.
    /// </summary>
    public async Task<(List<FeedEntry> Entries, ulong RootId)> ReadPage(
        long? after, Func<ReadOnlyMemory<byte>, object?>? decode, CancellationToken cancellationToken = default)
    {
        var position = after ?? Protocol.Messages.ReadEvents.FromOldest;
        var page = await calls.LongPoll<EventsPage>(
            caller => new EventsRequest(position, caller) { IgnoresHold = IgnoresHold }, cancellationToken).ConfigureAwait(false);
        if (page.Kind == EventsAnswer.Trimmed)
            throw new SmrEventsGoneException(group, after ?? 0, page.First);
        if (page.Kind == EventsAnswer.BeyondEnd)
            throw new SmrInvalidPositionException(group, position, $"the feed ends at {page.First - 1}");
        if (page.Kind == EventsAnswer.NotRestored)
            throw new SmrInvalidPositionException(group, position, $"the group was restored to event {page.First} and lost later ones");
        if (after is null && !page.Events.IsEmpty && !page.StartsAfterGap)
            WarnIfTrimmed(page.First);
        var entries = FeedEntry.Decode(group, page, decode ?? (payload => UserPayload.Decode(calls.System.Serialization, payload)));
        if (after is null ? page.StartsAfterGap : page.First - 1 > after)
            entries.Insert(0, new FeedEntry(page.First - 1, 0, null, null) { EndsGap = true });
        return (entries, page.RootId);
    }

    /// <summary>
    /// Returns an event and some of the earlier ones to which it links, newest first, with their payloads. Returns null if that event was
    /// trimmed, or lost in a fork.
    /// </summary>
    public async Task<List<RawEvent>?> ReadChain(long sequence, EventChain chain, CancellationToken cancellationToken)
    {
        EventsPage page;
        do
        {
            page = await calls.LongPoll<EventsPage>(caller => new EventsRequest(sequence - 1, caller) { Chain = chain }, cancellationToken)
                .ConfigureAwait(false);
            if (page.Kind != EventsAnswer.Events || page.First != sequence)
                return null;
        }
        while (page.Events.IsEmpty);

        var events = new List<RawEvent>();
        for (var rest = page.Events; EventBytes.TryRead(ref rest, out var utcTicks, out var payload);)
        {
            events.Add(new RawEvent(sequence, utcTicks, payload));
            sequence = chain.Before(sequence, payload);
        }

        return events;
    }

    /// <summary>Returns the events after a position without decoding them. If there are none, it waits briefly.</summary>
    public async Task<RawPage> ReadRaw(long after, CancellationToken cancellationToken)
    {
        var page = await calls.LongPoll<EventsPage>(
            caller => new EventsRequest(after, caller) { Chain = EventChain.RestOfChunk, IgnoresHold = true }, cancellationToken)
            .ConfigureAwait(false);
        return new RawPage(page.First, page.Events)
        {
            FollowsTrimmed = page is { Kind: EventsAnswer.Trimmed, StartsAfterGap: false },
            FollowsLost = page.Kind is EventsAnswer.NotRestored or EventsAnswer.BeyondEnd,
        };
    }

    /// <summary>Returns the sequence number of the oldest retained event, and whether a subscription is known not to exist.</summary>
    public async Task<(long First, bool IsNewSubscription)> ProbeFeed(
        string subscription = "", CancellationToken cancellationToken = default)
    {
        var page = await calls.LongPoll<EventsPage>(
            caller =>
                new EventsRequest(Protocol.Messages.ReadEvents.FromOldest, caller) { IsImmediate = true, Subscription = subscription },
            cancellationToken).ConfigureAwait(false);
        return (page.StartsAfterGap ? 1 : page.First, page.Kind == EventsAnswer.NotSubscribed);
    }

    /// <summary>
    /// Returns the position before the latest events, and the sequence number of the last event that was published before the call. Throws
    /// <see cref="SmrRejectedException"/> if the group has no leader. At a standby, the last event is that of its copy.
    /// </summary>
    /// <param name="count">The number of events, which must be less than a gap; null for all that are retained.</param>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    public async Task<(long After, long Last)> FeedRange(int? count, CancellationToken cancellationToken)
    {
        // A replica reports the end of the feed to a reader whose position is after it.
        var end = await Read(Protocol.Messages.ReadEvents.BeyondAnyEvent).ConfigureAwait(false);
        if (end.Kind != EventsAnswer.BeyondEnd)
            throw new SmrRejectedException(SmrRejection.NotYetHandled, FeatureLevels.DescribeOutdated($"a member of \"{group}\""));
        var last = end.First - 1;
        while (last > 0 && await Read(last - 1).ConfigureAwait(false) is { Kind: EventsAnswer.NotRestored } gap)
            last = gap.First;

        var oldest = (await ProbeFeed(cancellationToken: cancellationToken).ConfigureAwait(false)).First - 1;
        var (after, upTo) = (last - (count ?? last), last);
        while (after > oldest && await Read(after).ConfigureAwait(false) is { Kind: EventsAnswer.NotRestored } gap)
        {
            // Take the remaining events from before the gap. The next event can be several gaps away.
            var endOfGap = Math.Min(upTo, (await Read(gap.First).ConfigureAwait(false)).First - 1);
            (after, upTo) = (gap.First - Math.Max(0, endOfGap - after), gap.First);
        }

        return (Math.Max(after, oldest), last);

        Task<EventsPage> Read(long position) =>
            calls.LongPoll<EventsPage>(caller => new EventsRequest(position, caller) { IsImmediate = true }, cancellationToken);
    }

    /// <summary>Returns the position itself if a reader can continue there, and otherwise the position before the next new event.</summary>
    /// <param name="position">The reader's last event; zero for none.</param>
    /// <param name="utcTicks">The timestamp of that event; zero if it is unknown.</param>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    public async Task<long> NearestPosition(long position, long utcTicks, CancellationToken cancellationToken)
    {
        var next = await Read(position).ConfigureAwait(false);
        if (next.Kind == EventsAnswer.NotRestored)
            return await NearestPosition(next.First, 0, cancellationToken).ConfigureAwait(false);
        if (next.Kind == EventsAnswer.Trimmed)
            return next.First - 1;

        // If the feed ends earlier or has another event there, it is a new feed, and the reader has none of its events.
        var isOtherFeed = next.Kind == EventsAnswer.BeyondEnd;
        if (!isOtherFeed && position > 0 && utcTicks != 0)
        {
            var events = (await Read(position - 1).ConfigureAwait(false)).Events;
            isOtherFeed = EventBytes.TryRead(ref events, out var found, out _) && found != utcTicks;
        }

        return isOtherFeed ? (await ProbeFeed(cancellationToken: cancellationToken).ConfigureAwait(false)).First - 1 : position;

        Task<EventsPage> Read(long after) =>
            calls.LongPoll<EventsPage>(caller => new EventsRequest(after, caller) { IsImmediate = true }, cancellationToken);
    }

    public async Task<SmrResult<long>> Subscribe(string subscription, CancellationToken cancellationToken)
    {
        try
        {
            if (await ProbeFeed(subscription, cancellationToken).ConfigureAwait(false) is (var first, IsNewSubscription: true))
                WarnIfTrimmed(first);
        }
        catch (SmrRejectedException rejected)
        {
            return new SmrResult<long> { Outcome = SmrOutcome.Rejected, Rejection = rejected.Reason, Detail = rejected.Message };
        }
        catch (OperationCanceledException)
        {
            // The command reports the cancellation as its outcome.
        }

        return await SubscribeWithoutProbe(subscription, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>As <see cref="Subscribe"/>, for a caller that has probed the feed itself.</summary>
    public Task<SmrResult<long>> SubscribeWithoutProbe(string subscription, CancellationToken cancellationToken = default) =>
        Execute(FeedAction.Subscribe, subscription, 0, cancellationToken);

    public Task<SmrResult<long>> Execute(
        FeedAction action, string subscription, long sequence, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        Identifiers.ThrowIfMalformed(subscription, "subscription name");
        return calls.Ask<long>(new FeedCommand(action, subscription, sequence), MessageKind.Command, cancellationToken);
    }

    public Task<SmrResult<long>> ResolveWork(FeedAction action, CancellationToken cancellationToken) =>
        calls.Ask<long>(new FeedCommand(action, "", 0), MessageKind.Command, cancellationToken);

    public void WarnIfTrimmed(long first)
    {
        if (first > 1)
        {
            Logging.GetLogger(calls.System, typeof(SmrClient)).Warning(
                "Group {0}: a reader starts from the beginning of the feed, but the events before {1} are no longer retained, so its " +
                "result may be incomplete. To fail instead, read after position 0 or set EventStreamOptions.FailIfTrimmed.",
                group, first);
        }
    }
}
