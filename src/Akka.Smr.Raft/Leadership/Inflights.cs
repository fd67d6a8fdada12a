namespace Akka.Smr.Raft.Leadership;

/// <summary>The window of in-flight appends to one follower (§10.2.1), limited by the number of appends, entries and bytes.</summary>
internal sealed class Inflights(int maxAppends, int maxEntries, long maxBytes)
{
    private readonly Queue<(long Last, int Entries, long Bytes, TimeSpan SentAt)> _appends = new();
    private long _entries;
    private long _bytes;

    public bool IsEmpty => _appends.Count == 0;

    /// <summary>The number of entries in flight.</summary>
    public long Entries => _entries;

    /// <summary>True if another append may be sent. An empty window always has room.</summary>
    public bool HasRoom => IsEmpty || (_appends.Count < maxAppends && _entries < maxEntries && _bytes < maxBytes);

    /// <summary>The maximum number of entries in the next append.</summary>
    public int RoomEntries => (int)Math.Max(1, maxEntries - _entries);

    /// <summary>The maximum size of the next append in bytes, unless its first entry alone is larger.</summary>
    public long RoomBytes => Math.Max(1, maxBytes - _bytes);

    public void Add(long last, int entries, long bytes, TimeSpan sentAt)
    {
        _appends.Enqueue((last, entries, bytes, sentAt));
        _entries += entries;
        _bytes += bytes;
    }

    /// <summary>Frees the appends up to an acknowledged index. Returns the send time of the last one freed, if any.</summary>
    public TimeSpan? FreeTo(long index)
    {
        TimeSpan? sentAt = null;
        while (_appends.TryPeek(out var append) && append.Last <= index)
        {
            _appends.Dequeue();
            _entries -= append.Entries;
            _bytes -= append.Bytes;
            sentAt = append.SentAt;
        }

        return sentAt;
    }

    public void Clear()
    {
        _appends.Clear();
        _entries = 0;
        _bytes = 0;
    }

    public Inflights Clone()
    {
        var clone = new Inflights(maxAppends, maxEntries, maxBytes) { _entries = _entries, _bytes = _bytes };
        foreach (var append in _appends)
            clone._appends.Enqueue(append);
        return clone;
    }
}
