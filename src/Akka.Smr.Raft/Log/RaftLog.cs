namespace Akka.Smr.Raft.Log;

/// <summary>
/// The retained log (§3.5): every entry after <see cref="Base"/>. A returned slice never changes, whatever happens to the log later. Clones
/// share their common segments.
/// </summary>
internal sealed class RaftLog
{
    private readonly List<LogSegment> _segments;

    // The first entry of each run of one term, oldest first. Lets a conflict be skipped term by term instead of entry by entry (§3.5).
    private readonly List<EntryId> _runs;

    public RaftLog(EntryId start, LogLineage? lineage = null)
    {
        _segments = [];
        _runs = [];
        Reset(start, lineage ?? LogLineage.Unknown);
    }

    private RaftLog(RaftLog other)
    {
        _segments = [.. other._segments];
        _runs = [.. other._runs];
        Base = other.Base;
        Last = other.Last;
        Bytes = other.Bytes;
        Lineage = other.Lineage;
    }

    /// <summary>The last compacted entry. Its term is still used to match appends.</summary>
    public EntryId Base { get; private set; }

    /// <summary>The last entry, or <see cref="Base"/> if there is none. Invariant: never below <see cref="Base"/>.</summary>
    public EntryId Last { get; private set; }

    /// <summary>The total size of the retained entries.</summary>
    public long Bytes { get; private set; }

    /// <summary>The start of each term up to <see cref="Last"/>, including compacted ones.</summary>
    public LogLineage Lineage { get; private set; } = LogLineage.Unknown;

    /// <summary>Number of retained entries.</summary>
    public long Count => Last.Index.Value - Base.Index.Value;

    public Entry this[LogIndex index]
    {
        get
        {
            if (index <= Base.Index || index > Last.Index)
                throw new InvariantException($"Entry {index} is not retained in {Base}..{Last}.");
            return SegmentOf(index)[index];
        }
    }

    /// <summary>Returns the size of a retained entry.</summary>
    public int SizeAt(LogIndex index) => SegmentOf(index).SizeAt(index.Value);

    /// <summary>Returns the total size of the retained entries at or before an index.</summary>
    public long BytesUpTo(LogIndex upTo)
    {
        var bytes = 0L;
        for (var index = Base.Index.Next; index <= upTo; index = index.Next)
        {
            if (SegmentOf(index).Packed is { } packed && packed.Last <= upTo)
                (bytes, index) = (bytes + packed.Bytes, packed.Last);
            else
                bytes += SizeAt(index);
        }

        return bytes;
    }

    /// <summary>Packs the segments that end before an index. This changes only how the entries are stored.</summary>
    public void PackBefore(LogIndex index)
    {
        if (index <= Base.Index || index > Last.Index)
            return;
        for (var position = PositionOf(index) - 1; position >= 0 && _segments[position].Packed is null; position--)
            _segments[position] = _segments[position].Pack();
    }

    /// <summary>Returns the block with the first retained entry after an index; null if there is none or it is not packed.</summary>
    public PackedEntries? PackedAfter(LogIndex index) =>
        LogIndex.Max(index, Base.Index).Next is var next && next <= Last.Index ? SegmentOf(next).Packed : null;

    /// <summary>Returns the term at an index, or null if the index is outside the known range.</summary>
    public Term? TermAt(LogIndex index)
    {
        if (index == Last.Index)
            return Last.Term;
        if (index == Base.Index)
            return Base.Term;
        return index > Base.Index && index < Last.Index ? this[index].Term : null;
    }

    /// <summary>True if the log contains an entry with this index and term.</summary>
    public bool Contains(EntryId id) => TermAt(id.Index) is { } term && term == id.Term;

    public void Append(Entry entry)
    {
        if (entry.Index != Last.Index.Next || entry.Term < Last.Term)
            throw new InvariantException($"Entry {entry.Id} cannot follow {Last}.");

        var position = entry.Index.Value;
        var tail = _segments.Count > 0 ? _segments[^1] : null;
        if (tail is null || position >= tail.Limit)
        {
            tail = LogSegment.Starting(position);
            _segments.Add(tail);
        }
        else if (!tail.CanAppendAt(position))
        {
            tail = tail.CopyBelow(position);
            _segments[^1] = tail;
        }

        tail.Append(entry);
        if (entry.Term != Last.Term || Count == 0)
            _runs.Add(entry.Id);
        if (entry.Term != Last.Term)
            Lineage = Lineage.With(entry);
        Last = entry.Id;
        Bytes += entry.Size;
    }

    /// <summary>
    /// Removes every entry at or after <paramref name="from"/>. The arrays keep the entries, so existing slices stay valid.
    /// </summary>
    public void TruncateFrom(LogIndex from)
    {
        if (from <= Base.Index)
            throw new InvariantException($"Cannot truncate from {from}: the log starts after {Base}.");
        for (var index = Last.Index; index >= from; index = index.Previous)
            Bytes -= this[index].Size;
        while (_segments.Count > 0 && _segments[^1].First >= from.Value)
            _segments.RemoveAt(_segments.Count - 1);

        Last = from.Previous == Base.Index ? Base : new EntryId(from.Previous, TermBelow(from));
        Lineage = Lineage.UpTo(Last.Index);
        while (_runs.Count > 0 && _runs[^1].Index >= from)
            _runs.RemoveAt(_runs.Count - 1);
        if (Count == 0)
            _runs.Clear();
    }

    /// <summary>Discards every entry at or before <paramref name="upTo"/>.</summary>
    public void CompactTo(LogIndex upTo)
    {
        if (upTo <= Base.Index)
            return;
        var term = TermAt(upTo) ?? throw new InvariantException($"Cannot compact to {upTo}: the log ends at {Last}.");
        Bytes -= BytesUpTo(upTo);

        var dropped = 0;
        while (dropped < _segments.Count && (_segments[dropped].Limit <= upTo.Value + 1 || upTo == Last.Index))
            dropped++;
        _segments.RemoveRange(0, dropped);

        // A segment keeps all of its entries reachable, which can be hundreds of megabytes if they are large.
        if (_segments.Count > 0 && _segments[0].First <= upTo.Value)
            _segments[0] = _segments[0].CopyFrom(upTo.Value + 1);

        Base = new EntryId(upTo, term);
        Lineage = Lineage.CompactedTo(upTo);
        var runs = 0;
        while (runs + 1 < _runs.Count && _runs[runs + 1].Index <= upTo.Next)
            runs++;
        if (Count == 0)
            runs = _runs.Count;
        _runs.RemoveRange(0, runs);
    }

    /// <summary>Discards all entries and restarts the log after <paramref name="start"/>.</summary>
    public void Reset(EntryId start, LogLineage lineage)
    {
        Lineage = lineage.EndingAt(start);
        _segments.Clear();
        _runs.Clear();
        Base = start;
        Last = start;
        Bytes = 0;
    }

    /// <summary>
    /// Returns entries from <paramref name="from"/> up to at most <paramref name="upTo"/>. Respects both limits, but returns at least one
    /// entry if the range has any.
    /// </summary>
    public ReadOnlyMemory<Entry> Slice(LogIndex from, LogIndex upTo, int maxEntries, long maxBytes)
    {
        var end = Math.Min(LogIndex.Min(upTo, Last.Index).Value, from.Value + maxEntries - 1);
        if (end < from.Value)
            return ReadOnlyMemory<Entry>.Empty;
        if (from <= Base.Index)
            throw new InvariantException($"Entry {from} is not retained in {Base}..{Last}.");

        var segment = SegmentOf(from);
        if (end < segment.Limit)
        {
            var entries = segment.Slice(from.Value, (int)(end - from.Value + 1));
            return entries[..CountFitting(entries.Span, maxBytes)];
        }

        return Gather(from, end, maxBytes);
    }

    /// <summary>
    /// The greatest index up to <paramref name="upTo"/> whose term does not exceed <paramref name="term"/>, with its term (§3.5).
    /// </summary>
    public EntryId LastWithTermAtMost(Term term, LogIndex upTo)
    {
        upTo = LogIndex.Min(upTo, Last.Index);
        for (var run = _runs.Count - 1; run >= 0; run--)
        {
            var start = LogIndex.Max(_runs[run].Index, Base.Index.Next);
            if (start > upTo)
                continue;
            if (_runs[run].Term <= term)
                return new EntryId(upTo, _runs[run].Term);
            upTo = start.Previous;
        }

        return upTo < Base.Index ? new EntryId(upTo, Term.Zero) : Base;
    }

    public RaftLog Clone() => new(this);

    private Term TermBelow(LogIndex from) => SegmentOf(from.Previous)[from.Previous].Term;

    private LogSegment SegmentOf(LogIndex index) => _segments[PositionOf(index)];

    // Segments are aligned, so the distance from the first one gives the position in the list.
    private int PositionOf(LogIndex index) => (int)((index.Value / LogSegment.Capacity) - (_segments[0].First / LogSegment.Capacity));

    private ReadOnlyMemory<Entry> Gather(LogIndex from, long end, long maxBytes)
    {
        var gathered = new Entry[end - from.Value + 1];
        for (var i = 0; i < gathered.Length; i++)
            gathered[i] = this[new LogIndex(from.Value + i)];
        return new ReadOnlyMemory<Entry>(gathered, 0, CountFitting(gathered, maxBytes));
    }

    private static int CountFitting(ReadOnlySpan<Entry> entries, long maxBytes)
    {
        var count = 0;
        foreach (var entry in entries)
        {
            maxBytes -= entry.Size;
            if (maxBytes < 0 && count > 0)
                break;
            count++;
        }

        return count;
    }
}
