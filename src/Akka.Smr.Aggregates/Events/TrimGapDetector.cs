using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Events;

/// <summary>
/// Finds the gaps in the events of moved aggregates, for a reader that starts after trimmed events. Each feed is trimmed independently, so
/// a former shard may keep events that are older than those that a later shard has deleted.
/// </summary>
/// <param name="trimmed">The shards that may have deleted events.</param>
/// <param name="startTicks">The UTC time at which the reader has started.</param>
internal sealed class TrimGapDetector(IEnumerable<int> trimmed, long startTicks)
{
    private const int MaxAggregates = 1_000_000;
    private const long MaxSkewTicks = TimeSpan.TicksPerMinute;

    // For each trimmed shard, a time after all its deleted events. Only an earlier event can precede a gap.
    private readonly Dictionary<int, long> _trimmedBefore = trimmed.ToDictionary(static shard => shard, _ => startTicks);

    // The last event of each aggregate of which the reader has an event, while a gap may follow.
    private readonly Dictionary<string, LastEvent> _last = new(StringComparer.Ordinal);
    private long _skipped;
    private bool _hasForked;

    /// <summary>Called for an entry without an event. It explains a gap, or a repeated number, in any aggregate.</summary>
    public void OnSkipped(FeedEntry entry) => (_hasForked, _skipped) = entry.EndsGap ? (true, _skipped) : (_hasForked, _skipped + 1);

    /// <summary>Records an event. Returns the least number of its aggregate's deleted events since the last emitted one.</summary>
    public long Pass(RegionEvent read, long utcTicks, bool isEmitted)
    {
        if (utcTicks < _trimmedBefore.GetValueOrDefault(read.Shard))
            _trimmedBefore[read.Shard] = utcTicks;
        var isKnown = _last.Remove(read.Happened.AggregateId, out var last);
        var missing = isKnown ? last.Unreported + MissingBetween(last, read) : 0;
        var unreported = isEmitted ? 0 : missing;

        // An event from before the start has a later stamp if any leader's clock was ahead.
        var earliest = utcTicks > startTicks ? Math.Min(utcTicks, read.Happened.At.UtcTicks) : utcTicks;
        var isNeeded = unreported > 0 || MayPrecedeGap(read.Shard, earliest);
        if ((isKnown || isEmitted) && isNeeded && !read.Happened.IsLast && _last.Count < MaxAggregates)
            _last[read.Happened.AggregateId] = new LastEvent(read.Happened.Sequence, StayOf(read), _skipped, unreported);
        return missing;
    }

    /// <summary>Returns a value that changes when a slice moves, even if it then returns.</summary>
    private static (int, long) StayOf(RegionEvent read) => (read.Shard, read.SliceOffset - read.Offset);

    private long MissingBetween(LastEvent last, RegionEvent read)
    {
        if (last.Stay == StayOf(read))
            return 0;

        // A number that has not risen belongs to a new aggregate with the same id, so the end of the old one is missing too.
        var number = read.Happened.Sequence - read.Happened.MissingBefore;
        var missing = number > last.Sequence ? number - last.Sequence - 1 : _hasForked ? 0 : number;
        return Math.Max(0, missing - (_skipped - last.Skipped));
    }

    private bool MayPrecedeGap(int shard, long utcTicks)
    {
        foreach (var (other, before) in _trimmedBefore)
        {
            if (other != shard && utcTicks <= before + MaxSkewTicks)
                return true;
        }

        return false;
    }

    private readonly record struct LastEvent(long Sequence, (int, long) Stay, long Skipped, long Unreported);
}
