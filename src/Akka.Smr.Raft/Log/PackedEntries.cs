namespace Akka.Smr.Raft.Log;

/// <summary>
/// Consecutive entries, stored in a few arrays that contain no references. The garbage collector would otherwise trace and move two objects
/// for each retained entry. The arrays are never changed or reused, so any thread may keep the block, or an entry that it has returned.
/// </summary>
internal sealed class PackedEntries
{
    // Below the size of large objects, whose allocation can wait for a background collection.
    private const int MaxBufferBytes = 64 * 1024;

    // A log has few larger payloads, and copying them would cost more than it saves.
    private const int MaxCopiedBytes = 2 * 1024;

    private readonly Header[] _headers;
    private readonly List<ReadOnlyMemory<byte>> _buffers = [ReadOnlyMemory<byte>.Empty];

    /// <summary>Packs one or more consecutive entries.</summary>
    public PackedEntries(ReadOnlySpan<Entry> entries)
    {
        (First, _headers) = (entries[0].Index, new Header[entries.Length]);
        var uncopied = 0L;
        foreach (var entry in entries)
        {
            Bytes += entry.Size;
            uncopied += entry.Payload.Length <= MaxCopiedBytes ? entry.Payload.Length : 0;
        }

        var (buffer, number, used) = (Array.Empty<byte>(), 0, 0);
        for (var i = 0; i < entries.Length; i++)
        {
            var payload = entries[i].Payload;
            if (payload.Length > MaxCopiedBytes)
            {
                _headers[i] = new Header(entries[i], _buffers.Count, 0);
                _buffers.Add(payload);
                continue;
            }

            if (used + payload.Length > buffer.Length)
            {
                (buffer, number, used) = (new byte[Math.Min(uncopied, MaxBufferBytes)], _buffers.Count, 0);
                _buffers.Add(buffer);
            }

            _headers[i] = new Header(entries[i], number, used);
            payload.Span.CopyTo(buffer.AsSpan(used));
            used += payload.Length;
            uncopied -= payload.Length;
        }
    }

    /// <summary>The index of the first entry.</summary>
    public LogIndex First { get; }

    /// <summary>The index of the last entry.</summary>
    public LogIndex Last => new(First.Value + _headers.Length - 1);

    /// <summary>The total size of the entries.</summary>
    internal long Bytes { get; }

    /// <summary>Creates an object for the entry at an index. Its payload is not copied.</summary>
    public Entry At(LogIndex index) => _headers[index.Value - First.Value].ToEntry(index, _buffers);

    /// <summary>True if the block has this very entry, and not just one with its index.</summary>
    public bool Contains(Entry entry)
    {
        ArgumentNullException.ThrowIfNull(entry);
        return entry.Index >= First && entry.Index <= Last && _headers[entry.Index.Value - First.Value].Hash == entry.Hash;
    }

    /// <summary>Returns a block that retains nothing of the entries before an index, which must not exceed <see cref="Last"/>.</summary>
    public PackedEntries From(LogIndex index) => index <= First ? this : new(Unpack(index.Value, (int)(Last.Value - index.Value + 1)));

    internal int SizeAt(long index) => EntryCodec.HeaderBytes + _headers[index - First.Value].Length;

    internal Entry[] Unpack(long from, int count)
    {
        var entries = new Entry[count];
        for (var i = 0; i < count; i++)
            entries[i] = At(new LogIndex(from + i));
        return entries;
    }

    private readonly struct Header(Entry entry, int buffer, int offset)
    {
        private readonly Term _term = entry.Term;
        private readonly long _clusterTimeTicks = entry.ClusterTimeTicks;
        private readonly long _utcTicks = entry.UtcTicks;
        private readonly EntryKind _kind = entry.Kind;
        private readonly bool _isStripped = entry.IsStripped;

        public ulong Hash { get; } = entry.Hash;

        public int Length { get; } = entry.Payload.Length;

        public Entry ToEntry(LogIndex index, List<ReadOnlyMemory<byte>> buffers) => Entry.Restored(
            new EntryId(index, _term), _kind, _clusterTimeTicks, _utcTicks, buffers[buffer].Slice(offset, Length), Hash, _isStripped);
    }
}
