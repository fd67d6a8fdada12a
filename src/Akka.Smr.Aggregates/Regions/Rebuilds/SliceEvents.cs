using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;

namespace Akka.Smr.Aggregates.Regions.Rebuilds;

/// <summary>
/// The serialized events of a range of slices, by aggregate. It covers all slices at first, and gives up whole slices to stay within its
/// limit. So it has every added event of a slice that it covers.
/// </summary>
internal sealed class SliceEvents(long maxBytes)
{
    // Estimates of the memory for the collections and the objects' headers.
    private const int BytesPerEvent = 96;
    private const int BytesPerAggregate = 192;

    private readonly Dictionary<string, EventList>?[] _slices = new Dictionary<string, EventList>?[Slices.Count];
    private int _first;
    private int _last = Slices.Count - 1;
    private long _bytes;

    public bool Covers(int slice) => slice >= _first && slice <= _last;

    /// <summary>Adds an event if its slice is covered. The events of different feeds may come in any order.</summary>
    public void Add(RegionEvent read)
    {
        var (slice, happened) = (read.Slice, read.Happened);
        if (!Covers(slice))
            return;
        var aggregates = _slices[slice] ??= new(StringComparer.Ordinal);
        if (!aggregates.TryGetValue(happened.AggregateId, out var list))
        {
            aggregates.Add(happened.AggregateId, list = new EventList());
            Count(list, BytesPerAggregate + (sizeof(char) * happened.AggregateId.Length));
        }

        if (list.Events is null)
            return;
        var body = ((SerializedEvent)happened.Event).Body;
        var row = new HistoryRow(happened.Sequence, happened.At.UtcTicks, body, happened.MissingBefore > 0);
        list.Events.Add(new Stored(read.SliceOffset, row, happened.IsLast));
        Count(list, BytesPerEvent + body.Length);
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
    /// <exception cref="InvalidOperationException">The events did not fit.</exception>
    public List<HistoryRow>? RowsOf(string id, bool mayHaveGaps)
    {
        var slice = Slices.Of(id);
        if (!Covers(slice))
            return null;
        var events = (_slices[slice]?.GetValueOrDefault(id) ?? new EventList()).Events ?? throw new InvalidOperationException(
            $"The events of the aggregate and of its slice need more than the {maxBytes} bytes of memory that a rebuild from the feeds "
            + "may use. Give the region a history, as docs/guides/aggregate-history.md shows, and repeat the rebuild.");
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
