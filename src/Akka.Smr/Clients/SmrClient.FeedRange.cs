using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr;

/// <content>Finds the latest events of the feed, whose numbers have a gap wherever the group was restored.</content>
public sealed partial class SmrClient
{
    /// <summary>
    /// Returns the position before the latest events, and the sequence number of the last event that was published before the call. Throws
    /// <see cref="SmrRejectedException"/> if the group has no leader. At a standby, the last event is that of its copy.
    /// </summary>
    /// <param name="count">The number of events, which must be less than a gap; null for all that are retained.</param>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    internal async Task<(long After, long Last)> FeedRange(int? count, CancellationToken cancellationToken)
    {
        // A replica reports the end of the feed to a reader whose position is after it.
        var end = await Read(Protocol.Messages.ReadEvents.BeyondAnyEvent).ConfigureAwait(false);
        if (end.Kind != EventsAnswer.BeyondEnd)
            throw new SmrRejectedException(
                SmrRejection.NotYetHandled,
                $"A member of the group \"{Group}\" runs version 1.0.0, which does not report the end of its feed. Complete the upgrade.");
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
            LongPoll<EventsPage>(caller => new EventsRequest(position, caller) { IsImmediate = true }, cancellationToken);
    }
}
