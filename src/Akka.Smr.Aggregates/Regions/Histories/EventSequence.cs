using System.Runtime.CompilerServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Regions.Histories;

/// <summary>
/// Reverses the events of an <see cref="EventWalk"/>. Past a size it keeps only where each segment begins, and reads the segment again when
/// it is needed. Events without links are always kept, because each further read would be a search.
/// </summary>
/// <param name="feeds">The region's feeds.</param>
/// <param name="id">The aggregate's id.</param>
/// <param name="maxBytes">That size.</param>
internal sealed class EventSequence(ShardFeeds feeds, string id, long maxBytes)
{
    private const int EventsPerSegment = 500;
    private const int BytesPerSegment = 1 << 20;
    private const int BytesPerEvent = 160;

    // Oldest first.
    private readonly List<Segment> _segments = [];
    private long _keptBytes;

    public long Count { get; private set; }

    /// <summary>Adds events that are newer than the present ones. After a failure, it has added none.</summary>
    public async Task Append(IAsyncEnumerable<FeedEvent> newestFirst)
    {
        var added = new List<Segment>();
        var (events, bytes) = (new List<FeedEvent>(), 0);
        await foreach (var next in newestFirst.ConfigureAwait(false))
        {
            events.Add(next);
            bytes += BytesPerEvent + next.Fields.Length;
            if (events.Count < EventsPerSegment && bytes < BytesPerSegment)
                continue;
            var canBeReadAgain = events[^1] is { HasLinks: true, At.Shard: > 0 };
            var isKept = !canBeReadAgain || _keptBytes + bytes <= maxBytes;
            _keptBytes += isKept ? bytes : 0;
            added.Add(new Segment(events[0].At, events[0].Sequence, events.Count, isKept ? events : null));
            (events, bytes) = ([], 0);
        }

        if (events.Count > 0)
            added.Add(new Segment(events[0].At, events[0].Sequence, events.Count, events));
        added.Reverse();
        _segments.AddRange(added);
        Count += added.Sum(static segment => (long)segment.Count);
    }

    /// <summary>Returns the events, oldest first, without a number of the oldest.</summary>
    /// <exception cref="SmrEventsGoneException">Some were trimmed or purged since they were added.</exception>
    public async IAsyncEnumerable<FeedEvent> Skip(long count, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var segment in _segments)
        {
            if (count < segment.Count)
            {
                var events = segment.NewestFirst ?? await ReadAgain(segment, cancellationToken).ConfigureAwait(false);
                for (var at = segment.Count - 1 - (int)count; at >= 0; at--)
                    yield return events[at];
            }

            count = Math.Max(0, count - segment.Count);
        }
    }

    private async Task<List<FeedEvent>> ReadAgain(Segment segment, CancellationToken cancellationToken)
    {
        var events = await feeds.OfAggregate(segment.Newest, segment.Count, cancellationToken).Take(segment.Count)
            .TakeWhile(static read => !read.Body.IsEmpty).ToListAsync(cancellationToken).ConfigureAwait(false);
        return events.Count == segment.Count
            ? events
            : throw EventWalk.Gone(feeds.Region, id, events is [.., var oldest] ? oldest.Sequence : segment.LastSequence + 1);
    }

    private sealed record Segment(ShardFeedOffset Newest, long LastSequence, int Count, List<FeedEvent>? NewestFirst);
}
