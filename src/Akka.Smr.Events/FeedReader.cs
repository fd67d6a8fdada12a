using System.Runtime.ExceptionServices;
using Akka.Event;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Retries;
using Akka.Smr.Runtime.Timers;
using Akka.Streams;
using Akka.Streams.Dsl;
using Akka.Streams.Supervision;
using Akka.Util;

namespace Akka.Smr.Events;

/// <summary>Reads the feed of one group page by page, and retries while no replica can serve it.</summary>
/// <remarks>
/// A failed stream discards the elements in its buffers. A failure therefore travels as the last entry, and <see cref="Deliver"/> throws it
/// in the last stage, after all earlier events.
/// </remarks>
internal sealed class FeedReader(SmrClient client, EventStreamOptions options, ReaderBacklog? backlog = null)
{
    private FeedClient Pages => field ??= options.IsOfHistory ? client.Feed.IgnoringHold() : client.Feed;

    public Source<FeedEntry, NotUsed> From(FeedPosition start) => Source
        .FromGraph(new UnfoldStage<FeedPosition?, List<FeedEntry>>(start, Next))

        // Prefetches the next page while this one is processed.
        .Buffer(1, OverflowStrategy.Backpressure)
        .SelectMany(static page => page);

    /// <summary>The last stage of a stream. A resuming supervision strategy of the application must not swallow the failure.</summary>
    public static Flow<(T? Event, Exception? Failure), T, NotUsed> Deliver<T>()
        where T : class => Flow.Create<(T? Event, Exception? Failure)>()
        .Select(static next =>
        {
            if (next.Failure is { } failure)
                ExceptionDispatchInfo.Throw(failure);
            return next.Event!;
        })
        .WithAttributes(ActorAttributes.CreateSupervisionStrategy(Deciders.StoppingDecider));

    /// <summary>Reads one page. Returns it with the position after it, which is null if the page ends with a failure.</summary>
    public async Task<Option<(FeedPosition?, List<FeedEntry>)>> Next(FeedPosition? position)
    {
        if (position is null)
            return Option<(FeedPosition?, List<FeedEntry>)>.None;
        try
        {
            if (position.Subscription is { } subscription)
                return (await Subscribe(subscription).ConfigureAwait(false), []);
            if (position is { After: > 0 and { } after, Timestamp: { } timestamp })
                return (await Verify(after, timestamp).ConfigureAwait(false) ? new FeedPosition(after) : position, []);
            var (page, rootId) = await Pages.ReadPage(position.After, options.Decode).ConfigureAwait(false);
            backlog?.EndOutage(client.Group);

            // A reader that has passed no event loses nothing in a new bootstrap.
            return CutAtUnreadable(page, rootId != 0 && (page.Count > 0 || position.After > 0) ? WithRootId(position, rootId) : position);
        }
        catch (SmrRejectedException rejected) when (rejected.IsTransient() || rejected.Reason == SmrRejection.NodeLeaving)
        {
            backlog?.BeginOutage(client.Group, client.System.Scheduler.Now.UtcTicks);

            // On a node that is leaving, the stream retries until its materializer shuts down.
            await new TaskClock(client.System).Delay(SmrEvents.RetryDelay).ConfigureAwait(false);
            return (position, []);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return (null, [FeedEntry.Failed(failure)]);
        }
    }

    private async Task<FeedPosition> Subscribe(string subscription)
    {
        var (first, isNew) = await client.ProbeFeed(subscription).ConfigureAwait(false);
        var needsAll = isNew && options.FailIfTrimmed;
        if (needsAll && first > 1)
            throw new SmrEventsGoneException(client.Group, 0, first);
        if (isNew)
            client.Feed.WarnIfTrimmed(first);

        // A commit of zero creates the subscription at zero even if the feed was trimmed since the probe, so the first read fails then.
        var known = await (needsAll ? client.CommitEvents(subscription, 0) : client.Feed.SubscribeWithoutProbe(subscription))
            .ConfigureAwait(false);
        return known.Outcome != SmrOutcome.Unknown
            ? new FeedPosition(known.ValueOrThrow())
            : throw new SmrRejectedException(SmrRejection.Unavailable, known.Detail ?? "");
    }

    /// <summary>Compares the reader's last event with the feed's. Returns false if the replica does not have that event yet.</summary>
    private async Task<bool> Verify(long after, long timestamp)
    {
        try
        {
            if (await Pages.ReadEntries(after - 1).ConfigureAwait(false) is [{ EndsGap: false } found, ..])
            {
                return found.UtcTicks == timestamp ? true : throw new SmrInvalidPositionException(
                    client.Group, after, $"the event there has the timestamp {found.UtcTicks}, but the reader expects {timestamp}");
            }
        }
        catch (SmrEventsGoneException)
        {
            // There is nothing to compare. The next read fails if later events were trimmed too.
            return true;
        }
        catch (SmrInvalidPositionException invalid) when (invalid.Position != after)
        {
            // The read below reports it with the reader's own position.
        }

        await Pages.ReadEntries(after).ConfigureAwait(false);
        return false;
    }

    /// <summary>Throws if a page comes from another group of the same name, whose feed may already have passed the position.</summary>
    private FeedPosition WithRootId(FeedPosition position, ulong rootId) => position.RootId == 0 || position.RootId == rootId
        ? position with { RootId = rootId }
        : throw new SmrInvalidPositionException(client.Group, position.After ?? 0, "the group was bootstrapped again since the last event");

    /// <summary>Ends a page at its first unreadable event that must not be skipped. Returns no next position then.</summary>
    private (FeedPosition?, List<FeedEntry>) CutAtUnreadable(List<FeedEntry> page, FeedPosition position)
    {
        for (var i = 0; i < page.Count; i++)
        {
            if (page[i].Failure is not SmrUnreadableEventException unreadable)
                continue;
            page[i] = page[i] with { Failure = FailureOf(unreadable) };
            if (page[i].Failure is not null)
                return (null, page[..(i + 1)]);
        }

        return (page is [.., var last] ? new FeedPosition(last.Sequence) { RootId = position.RootId } : position, page);
    }

    private Exception? FailureOf(SmrUnreadableEventException unreadable)
    {
        try
        {
            if (options.SkipUnreadable?.Invoke(unreadable) != true)
                return unreadable;
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            return thrown;
        }

        Logging.GetLogger(client.System, typeof(SmrEvents)).Warning(
            "Group {0}: a reader skips the unreadable event {1}, of type \"{2}\": {3}",
            unreadable.Group, unreadable.Sequence, unreadable.EventType, unreadable.InnerException?.Message);
        return null;
    }
}
