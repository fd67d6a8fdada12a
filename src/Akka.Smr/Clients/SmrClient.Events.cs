using Akka.Smr.Clients;
using Akka.Smr.Clients.Recovery;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime.Names;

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
    public Task<IReadOnlyList<PublishedEvent>> ReadEvents(long? after, CancellationToken cancellationToken = default) =>
        Feed.ReadEvents(after, cancellationToken);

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
        return Feed.Subscribe(subscription, cancellationToken);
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
        Feed.Execute(FeedAction.Commit, subscription, sequence, cancellationToken);

    /// <summary>Deletes a named subscription. Events are no longer retained for it.</summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="cancellationToken">Stops waiting. The outcome is then <see cref="SmrOutcome.Unknown"/>.</param>
    /// <returns>The subscription's last position.</returns>
    public Task<SmrResult<long>> Unsubscribe(string subscription, CancellationToken cancellationToken = default) =>
        Feed.Execute(FeedAction.Unsubscribe, subscription, 0, cancellationToken);

    /// <summary>
    /// Gives up the published events that no member has, as after the promotion of a standby that had not copied them yet. It also deletes
    /// all older events, at both sites and regardless of subscriptions. Their readers then get <see cref="SmrEventsGoneException"/>. The
    /// call is rejected while a member is down or may still provide the events. It is safe to repeat.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting. The events may still be discarded.</param>
    /// <returns>The sequence number of the last discarded event; zero if no member lacks any.</returns>
    public Task<SmrResult<long>> DiscardLostEvents(CancellationToken cancellationToken = default) =>
        new LostEvents(this, cancellationToken).Discard();

    /// <inheritdoc cref="FeedClient.SubscribeWithoutProbe" />
    internal Task<SmrResult<long>> SubscribeWithoutProbe(string subscription, CancellationToken cancellationToken) =>
        Feed.SubscribeWithoutProbe(subscription, cancellationToken);

    /// <inheritdoc cref="FeedClient.ProbeFeed" />
    internal Task<(long First, bool IsNewSubscription)> ProbeFeed(
        string subscription = "", CancellationToken cancellationToken = default) => Feed.ProbeFeed(subscription, cancellationToken);

    /// <inheritdoc cref="FeedClient.FeedRange" />
    internal Task<(long After, long Last)> FeedRange(int? count, CancellationToken cancellationToken) =>
        Feed.FeedRange(count, cancellationToken);

    /// <inheritdoc cref="FeedClient.ReadPage" />
    internal async Task<List<FeedEntry>> ReadFeed(long after, Func<ReadOnlyMemory<byte>, object?> decode) =>
        (await Feed.ReadPage(after, decode).ConfigureAwait(false)).Entries;

    /// <inheritdoc cref="FeedClient.ReadChain" />
    internal Task<List<RawEvent>?> ReadChain(long sequence, EventChain chain, CancellationToken cancellationToken) =>
        Feed.ReadChain(sequence, chain, cancellationToken);

    /// <inheritdoc cref="FeedClient.ReadRaw" />
    internal Task<RawPage> ReadRaw(long after, CancellationToken cancellationToken) => Feed.ReadRaw(after, cancellationToken);

    /// <inheritdoc cref="FeedClient.NearestPosition" />
    internal Task<long> NearestPosition(long position, long utcTicks, CancellationToken cancellationToken) =>
        Feed.NearestPosition(position, utcTicks, cancellationToken);
}
