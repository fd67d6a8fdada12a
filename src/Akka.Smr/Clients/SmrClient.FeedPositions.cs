using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr;

/// <content>Repairs the position of a reader whose events were trimmed, or lost in a restore.</content>
public sealed partial class SmrClient
{
    /// <summary>Returns the position itself if a reader can continue there, and otherwise the position before the next new event.</summary>
    /// <param name="position">The reader's last event; zero for none.</param>
    /// <param name="utcTicks">The timestamp of that event; zero if it is unknown.</param>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    internal async Task<long> NearestPosition(long position, long utcTicks, CancellationToken cancellationToken)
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
            LongPoll<EventsPage>(caller => new EventsRequest(after, caller) { IsImmediate = true }, cancellationToken);
    }
}
