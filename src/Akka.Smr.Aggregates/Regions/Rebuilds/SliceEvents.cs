using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Regions.Rebuilds;

/// <summary>
/// The serialized events of a range of slices, by aggregate. It covers all slices at first, and gives up whole slices to stay within its
/// limit. So it has every added event of a slice that it covers.
/// </summary>
internal sealed class SliceEvents(long maxBytes)
{
    // Estimates of the memory for the collections and the objects' headers.
    private const int BytesPerEvent = 104;
    private const int BytesPerAggregate = 192;

    private readonly Dictionary<string, EventList>?[] _slices = new Dictionary<string, EventList>?[Slices.Count];
    private int _first;
    private int _last = Slices.Count - 1;
    private long _bytes;

    public bool Covers(int slice) => slice >= _first && slice <= _last;

    /// <summary>Adds an event if its slice is covered. The events of different feeds may come in any order.</summary>
    public void Add(int shard, in RawEvent next)
    {
        // Most events of a long feed are outside the window, so they must cost no more than this.
        var slice = Slices.Of(FeedEvent.IdIn(FeedEvent.FieldsOf(next.Payload)));
        if (!Covers(slice))
            return;
        var read = new FeedEvent(new ShardFeedOffset(shard, next.Sequence), next.UtcTicks, next.Payload);
        var (id, aggregates) = (read.Id, _slices[slice] ??= new(StringComparer.Ordinal));
        if (!aggregates.TryGetValue(id, out var list))
        {
            aggregates.Add(id, list = new EventList());
            Count(list, BytesPerAggregate + (sizeof(char) * id.Length));
        }

        if (list.Events is null)
            return;
        var row = new HistoryRow(read.Sequence, read.UtcTicks, read.Body.ToArray(), read.MissingBefore > 0)
        {
            StartId = read.Links.StartId,
        };
        list.Events.Add(new Stored(read.At.Offset + read.EarlierOffsets, row, read.IsLast));
        Count(list, BytesPerEvent + read.Body.Length);
    }

    /// <summary>
    /// Returns to the limit. It gives up the slices below a needed one first, then the highest ones, and at last the largest aggregates.
    /// </summary>
    public void Shrink(int lowestNeeded)
    {
        while (_bytes > maxBytes && _first < _last)
        {
            var slice = _first < lowestNeeded ? _first++ : _last--;
            _bytes -= _slices[slice]?.Values.Sum(static list => list.Bytes) ?? 0;
            _slices[slice] = null;
        }

        if (_bytes <= maxBytes)
            return;
        foreach (var list in _slices[_first]!.Values.OrderByDescending(static list => list.Bytes).TakeWhile(_ => _bytes > maxBytes))
        {
            list.Events = null;
            Count(list, -list.Bytes);
        }
    }

    /// <summary>Returns the events of the last aggregate with an id, numbered as in a history; null if its slice is not covered.</summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="mayHaveGaps">True if events may be missing although the numbers are consecutive.</param>
    /// <exception cref="WindowExceededException">The events did not fit.</exception>
    public List<HistoryRow>? RowsOf(string id, bool mayHaveGaps)
    {
        var slice = Slices.Of(id);
        if (!Covers(slice))
            return null;
        var events = (_slices[slice]?.GetValueOrDefault(id) ?? new EventList()).Events ?? throw new WindowExceededException();
        events.Sort(static (one, other) => one.SliceOffset.CompareTo(other.SliceOffset));
        var rows = new List<HistoryRow>();
        var number = 0L;
        foreach (var (_, row, _) in events.Skip(events.FindLastIndex(static stored => stored.IsLast) + 1))
        {
            number = Math.Max(number + 1, row.Number);
            rows.Add(row with { Number = number, FollowsGap = row.FollowsGap || mayHaveGaps });
        }

        return rows;
    }

    private void Count(EventList list, long bytes)
    {
        list.Bytes += bytes;
        _bytes += bytes;
    }

    private readonly record struct Stored(long SliceOffset, HistoryRow Row, bool IsLast);

    private sealed class EventList
    {
        /// <summary>Null if they did not fit.</summary>
        public List<Stored>? Events { get; set; } = [];

        public long Bytes { get; set; }
    }
}

/// <summary>The events of an aggregate and of its slice need more memory than a window has.</summary>
internal sealed class WindowExceededException : Exception;
