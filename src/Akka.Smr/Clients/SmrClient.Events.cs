using Akka.Actor;
using Akka.Event;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr;

/// <content>What the group's state machine has published, and who has read it.</content>
public sealed partial class SmrClient
{
    /// <summary>
    /// Reads the next events that the state machine has published, in order and without a gap, from any replica. It waits a moment if there are
    /// none, and then gives none: ask again.
    /// </summary>
    /// <param name="after">The sequence of the last event that is known; zero for none. Null starts at the oldest retained event,
    /// and logs a warning if earlier events were trimmed.</param>
    /// <param name="cancellationToken">Ends the waiting by an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="SmrEventsGoneException">The next event is not kept any more.</exception>
    /// <exception cref="SmrInvalidPositionException"><paramref name="after"/> is beyond the end of the feed.</exception>
    /// <exception cref="SmrUnreadableEventException">
    /// The next event cannot be deserialized. The previous call returned the events before it.
    /// </exception>
    /// <exception cref="SmrRejectedException">No replica could serve it within <c>request-timeout</c>. It may be asked again.</exception>
    public async Task<IReadOnlyList<PublishedEvent>> ReadEvents(long? after, CancellationToken cancellationToken = default)
    {
        if (after is { } sequence)
            ArgumentOutOfRangeException.ThrowIfNegative(sequence, nameof(after));
        var entries = await ReadEntries(after, cancellationToken).ConfigureAwait(false);
        if (entries is [{ Failure: { } failure }, ..])
            throw failure;
        return [.. entries.TakeWhile(static entry => entry.Failure is null).Select(static entry => entry.ToEvent())];
    }

    /// <summary>
    /// Begins a named subscription, unless there is one. The group remembers how far it has come, and keeps events for it (see
    /// <see cref="FeedOptions"/>); there may be a thousand of them.
    /// </summary>
    /// <param name="subscription">Its name, of at most 256 bytes.</param>
    /// <param name="cancellationToken">Ends the waiting: the outcome is <see cref="SmrOutcome.Unknown"/> then.</param>
    /// <returns>The sequence of the last event that it has passed, to read on behind it; a new one begins with the first event that is left.</returns>
    public Task<SmrResult<long>> Subscribe(string subscription, CancellationToken cancellationToken = default) =>
        Order(FeedAction.Subscribe, subscription, 0, cancellationToken);

    /// <summary>A named subscription has passed an event, and all before it. It never goes back, so that this may be said again at will.</summary>
    /// <param name="subscription">Its name. A subscription that is not known begins here.</param>
    /// <param name="sequence">The event's sequence.</param>
    /// <param name="cancellationToken">Ends the waiting: the outcome is <see cref="SmrOutcome.Unknown"/> then.</param>
    /// <returns>The sequence of the last event that it has passed.</returns>
    public Task<SmrResult<long>> CommitEvents(string subscription, long sequence, CancellationToken cancellationToken = default) =>
        Order(FeedAction.Commit, subscription, sequence, cancellationToken);

    /// <summary>Has the group forget a named subscription. No events are kept for it any more.</summary>
    /// <param name="subscription">Its name.</param>
    /// <param name="cancellationToken">Ends the waiting: the outcome is <see cref="SmrOutcome.Unknown"/> then.</param>
    /// <returns>How far it had come.</returns>
    public Task<SmrResult<long>> Unsubscribe(string subscription, CancellationToken cancellationToken = default) =>
        Order(FeedAction.Unsubscribe, subscription, 0, cancellationToken);

    /// <summary>As <see cref="ReadEvents"/>, but returns unreadable events as entries with a failure.</summary>
    internal async Task<List<FeedEntry>> ReadEntries(long? after, CancellationToken cancellationToken = default)
    {
        var position = after ?? Protocol.Messages.ReadEvents.FromFirstLeft;
        var page = await News<EventsPage>(caller => new EventsRequest(position, caller), cancellationToken).ConfigureAwait(false);
        if (page.Kind == EventsAnswer.Trimmed)
            throw new SmrEventsGoneException(Group, after ?? 0, page.First);
        if (page.Kind == EventsAnswer.BeyondEnd)
            throw new SmrInvalidPositionException(Group, position, $"the feed ends at {page.First - 1}");
        if (after is null && !page.Events.IsEmpty)
            WarnIfTrimmed(page.First);
        return FeedEntry.Decode(Group, page, System.Serialization);
    }

    /// <summary>Returns the sequence number of the oldest retained event, and whether a subscription is known not to exist.</summary>
    internal async Task<(long First, bool IsNewSubscription)> ProbeFeed(string subscription = "")
    {
        var page = await News<EventsPage>(
            caller => new EventsRequest(Protocol.Messages.ReadEvents.FromFirstLeft, caller) { IsImmediate = true, Subscription = subscription },
            CancellationToken.None).ConfigureAwait(false);
        return (page.First, page.Kind == EventsAnswer.NotSubscribed);
    }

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

    /// <summary>Asks what any replica answers as soon as there is something to tell.</summary>
    private async Task<T> News<T>(Func<RequestCompletion, LongPollRequest> ask, CancellationToken cancellationToken)
        where T : ILongPollResponse
    {
        var caller = NewCaller<T>(cancellationToken);
        Proxy.Tell(ask(caller), ActorRefs.NoSender);
        var result = await caller.Result.ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return result.IsDone
            ? result.Value!
            : throw new SmrRejectedException(result.Outcome == SmrOutcome.Rejected ? result.Rejection : SmrRejection.NodeLeaving, result.Detail ?? "");
    }

    private Task<SmrResult<long>> Order(FeedAction action, string subscription, long sequence, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        return Ask<long>(new FeedCommand(action, subscription, sequence), MessageKind.Command, cancellationToken);
    }
}
