using Akka.Actor;
using Akka.Event;
using Akka.Smr.Clients;
using Akka.Smr.Clients.Recovery;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime;

namespace Akka.Smr;

/// <content>Reading published events and managing subscriptions.</content>
public sealed partial class SmrClient
{
    /// <summary>
    /// Reads the next published events from any replica, in order and omitting none. If there are none, it waits briefly and then returns
    /// an empty list; call it again. Sequence numbers are consecutive, except where the group was restored.
    /// </summary>
    /// <param name="after">
    /// The sequence number of the last event that the caller has; zero for none. Null starts at the oldest retained event, and logs a
    /// warning if earlier events were trimmed.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="SmrEventsGoneException">The next event is no longer retained.</exception>
    /// <exception cref="SmrInvalidPositionException"><paramref name="after"/> is beyond the end of the feed.</exception>
    /// <exception cref="SmrUnreadableEventException">
    /// The next event cannot be deserialized. The previous call returned the events before it.
    /// </exception>
    /// <exception cref="SmrRejectedException">
    /// No replica could serve the request within <c>request-timeout</c>. It is safe to retry.
    /// </exception>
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

    /// <summary>
    /// Creates a named subscription unless it already exists. The group stores the subscription's position and retains events for it (see
    /// <see cref="FeedOptions"/>). A group can have up to 1000 subscriptions.
    /// </summary>
    /// <param name="subscription">The subscription's name, at most 256 bytes long.</param>
    /// <param name="cancellationToken">Stops waiting. The outcome is then <see cref="SmrOutcome.Unknown"/>.</param>
    /// <returns>
    /// The subscription's position: the sequence number after which to continue reading. A new subscription starts with the oldest retained
    /// event, and a warning is logged if earlier events were trimmed.
    /// </returns>
    public Task<SmrResult<long>> Subscribe(string subscription, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        Identifiers.ThrowIfMalformed(subscription, "subscription name");
        return SubscribeAndWarn(subscription, cancellationToken);
    }

    /// <summary>
    /// Commits a subscription's position: it has processed this event and all earlier ones. The position never moves back, so the call is
    /// idempotent.
    /// </summary>
    /// <param name="subscription">The subscription's name. An unknown subscription is created at this position.</param>
    /// <param name="sequence">The event's sequence number.</param>
    /// <param name="cancellationToken">Stops waiting. The outcome is then <see cref="SmrOutcome.Unknown"/>.</param>
    /// <returns>The subscription's position after the commit.</returns>
    public Task<SmrResult<long>> CommitEvents(string subscription, long sequence, CancellationToken cancellationToken = default) =>
        ExecuteFeedCommand(FeedAction.Commit, subscription, sequence, cancellationToken);

    /// <summary>Deletes a named subscription. Events are no longer retained for it.</summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="cancellationToken">Stops waiting. The outcome is then <see cref="SmrOutcome.Unknown"/>.</param>
    /// <returns>The subscription's last position.</returns>
    public Task<SmrResult<long>> Unsubscribe(string subscription, CancellationToken cancellationToken = default) =>
        ExecuteFeedCommand(FeedAction.Unsubscribe, subscription, 0, cancellationToken);

    /// <summary>
    /// Gives up the published events that no member has, as after the promotion of a standby that had not copied them yet. It also deletes
    /// all older events, at both sites and regardless of subscriptions. Their readers then get <see cref="SmrEventsGoneException"/>. The
    /// call is rejected while a member is down or may still provide the events. It is safe to repeat.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting. The events may still be discarded.</param>
    /// <returns>The sequence number of the last discarded event; zero if no member lacks any.</returns>
    public Task<SmrResult<long>> DiscardLostEvents(CancellationToken cancellationToken = default) =>
        new LostEvents(this, cancellationToken).Discard();

    /// <summary>As <see cref="ReadEvents"/>, but also returns entries for unreadable events and for gaps.</summary>
    internal async Task<List<FeedEntry>> ReadEntries(long? after, CancellationToken cancellationToken = default) =>
        (await ReadPage(after, decode: null, cancellationToken).ConfigureAwait(false)).Entries;

    /// <summary>
    /// Reads entries with their <see cref="EventsPage.Origin"/>. Decodes their payloads with a function instead of their serializers unless
    /// that is null.
    /// </summary>
    internal async Task<(List<FeedEntry> Entries, ulong Origin)> ReadPage(
        long? after, Func<ReadOnlyMemory<byte>, object?>? decode, CancellationToken cancellationToken = default)
    {
        var position = after ?? Protocol.Messages.ReadEvents.FromOldest;
        var page = await LongPoll<EventsPage>(caller => new EventsRequest(position, caller), cancellationToken).ConfigureAwait(false);
        if (page.Kind == EventsAnswer.Trimmed)
            throw new SmrEventsGoneException(Group, after ?? 0, page.First);
        if (page.Kind == EventsAnswer.BeyondEnd)
            throw new SmrInvalidPositionException(Group, position, $"the feed ends at {page.First - 1}");
        if (page.Kind == EventsAnswer.NotRestored)
            throw new SmrInvalidPositionException(Group, position, $"the group was restored to event {page.First} and lost later ones");
        if (after is null && !page.Events.IsEmpty && !page.StartsAfterGap)
            WarnIfTrimmed(page.First);
        var entries = FeedEntry.Decode(Group, page, decode ?? (payload => UserPayload.Decode(System.Serialization, payload)));
        if (after is null ? page.StartsAfterGap : page.First - 1 > after)
            entries.Insert(0, new FeedEntry(page.First - 1, 0, null, null) { EndsGap = true });
        return (entries, page.Origin);
    }

    /// <summary>Returns the sequence number of the oldest retained event, and whether a subscription is known not to exist.</summary>
    internal async Task<(long First, bool IsNewSubscription)> ProbeFeed(
        string subscription = "", CancellationToken cancellationToken = default)
    {
        var page = await LongPoll<EventsPage>(
            caller =>
                new EventsRequest(Protocol.Messages.ReadEvents.FromOldest, caller) { IsImmediate = true, Subscription = subscription },
            cancellationToken).ConfigureAwait(false);
        return (page.StartsAfterGap ? 1 : page.First, page.Kind == EventsAnswer.NotSubscribed);
    }

    /// <summary>As <see cref="Subscribe"/>, for a caller that has probed the feed itself.</summary>
    internal Task<SmrResult<long>> SubscribeWithoutProbe(string subscription, CancellationToken cancellationToken = default) =>
        ExecuteFeedCommand(FeedAction.Subscribe, subscription, 0, cancellationToken);

    internal void WarnIfTrimmed(long first)
    {
        if (first > 1)
        {
            Logging.GetLogger(System, typeof(SmrClient)).Warning(
                "Group {0}: a reader starts from the beginning of the feed, but the events before {1} are no longer retained, so its " +
                "result may be incomplete. To fail instead, read after position 0 or set EventStreamOptions.FailIfTrimmed.",
                Group, first);
        }
    }

    private async Task<SmrResult<long>> SubscribeAndWarn(string subscription, CancellationToken cancellationToken)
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

    /// <summary>Sends a long poll, which any replica answers as soon as it has something to report.</summary>
    private async Task<T> LongPoll<T>(Func<RequestCompletion, LongPollRequest> createRequest, CancellationToken cancellationToken)
        where T : ILongPollResponse
    {
        var caller = NewCaller<T>(cancellationToken);
        Proxy.Tell(createRequest(caller), ActorRefs.NoSender);
        var result = await caller.Result.ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return result.IsDone
            ? result.Value!
            : throw new SmrRejectedException(
                result.Outcome == SmrOutcome.Rejected ? result.Rejection : SmrRejection.NodeLeaving, result.Detail ?? "");
    }

    private Task<SmrResult<long>> ExecuteFeedCommand(
        FeedAction action, string subscription, long sequence, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        Identifiers.ThrowIfMalformed(subscription, "subscription name");
        return Ask<long>(new FeedCommand(action, subscription, sequence), MessageKind.Command, cancellationToken);
    }
}
