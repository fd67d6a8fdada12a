namespace Akka.Smr.Raft.Log;

/// <summary>
/// A range of the log, stored in one array. Each array slot is written once. A log that would overwrite a slot, after a truncation or in a
/// clone, copies the segment first. This makes slices immutable without copying them. A full segment whose entries are applied is replaced
/// with a packed one.
/// </summary>
internal sealed class LogSegment
{
    /// <summary>Segments start at multiples of this, except for the first of a log.</summary>
    public const int Capacity = 1024;

    private const int MinArrayLength = 8;

    private readonly Entry[] _items;
    private int _written;

    private LogSegment(long first, Entry[] items, int written)
    {
        First = first;
        _items = items;
        _written = written;
    }

    private LogSegment(PackedEntries packed)
        : this(packed.First.Value, [], 0) => Packed = packed;

    /// <summary>The log index of the first slot.</summary>
    public long First { get; }

    /// <summary>The log index after the last slot that the segment can ever have.</summary>
    public long Limit => ((First / Capacity) + 1) * Capacity;

    /// <summary>The entries of a packed segment; null while they are objects.</summary>
    public PackedEntries? Packed { get; }

    public Entry this[LogIndex index] => Packed?.At(index) ?? _items[index.Value - First];

    public static LogSegment Starting(long first)
    {
        // A segment that follows a full one will most likely be filled too.
        var room = (int)(((first / Capacity) + 1) * Capacity - first);
        return new LogSegment(first, new Entry[first % Capacity == 0 ? room : Math.Min(room, MinArrayLength)], 0);
    }

    /// <summary>True if the slot for this index exists and has never been written by any log that shares the segment.</summary>
    public bool CanAppendAt(long index) => index - First == _written && _written < _items.Length;

    public void Append(Entry entry) => _items[_written++] = entry;

    public int SizeAt(long index) => Packed?.SizeAt(index) ?? _items[index - First].Size;

    public ReadOnlyMemory<Entry> Slice(long from, int count) => Packed?.Unpack(from, count) ?? _items.AsMemory((int)(from - First), count);

    /// <summary>Returns the packed form of a full segment.</summary>
    public LogSegment Pack() => new(new PackedEntries(_items));

    /// <summary>Returns an unshared copy with the entries before an index and room for more.</summary>
    public LogSegment CopyBelow(long index)
    {
        var kept = (int)(index - First);
        var room = (int)Math.Min(Limit - First, Math.Max(MinArrayLength, 2L * kept));
        var items = new Entry[room];
        Slice(First, kept).CopyTo(items);
        return new LogSegment(First, items, kept);
    }

    /// <summary>Returns an unshared copy without the entries before an index. The slot at that index must have been written.</summary>
    public LogSegment CopyFrom(long index)
    {
        if (Packed is not null)
            return new LogSegment(Packed.From(new LogIndex(index)));
        var skipped = (int)(index - First);
        var items = new Entry[_items.Length - skipped];
        Array.Copy(_items, skipped, items, 0, _written - skipped);
        return new LogSegment(index, items, _written - skipped);
    }
}
