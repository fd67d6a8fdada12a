using System.Runtime.InteropServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards.Stamps;

/// <summary>The records that a replica's decisions have replaced, each with the stamp of the replacement. It is not replicated.</summary>
/// <remarks>
/// A read needs one record of each aggregate, however often that has changed. So the oldest of the recent records is retained if a pinned
/// stamp needs it, and dropped otherwise. One large and busy aggregate would else displace the past of all others.
/// </remarks>
internal sealed class PastRecords(AggregateRecordCodec codec)
{
    // The estimated size of an entry without its id and record.
    private const int EntryBytes = 160;

    // Serializing every record would slow down commands. A busy aggregate is measured by itself, and the others by a sample.
    private const int MeasureEvery = 16;
    private const int FirstMeasuredChange = 4;

    private static readonly object Erased = new();

    // Entries link to each other by slot, where zero means none. As objects, each would survive two collections, and each link from an old
    // one would make the collector scan its surroundings.
    private readonly SlotPool<Entry> _entries = new();

    // The newest entry of each aggregate, by slice and id.
    private readonly Dictionary<string, int>?[] _newest = new Dictionary<string, int>?[Slices.Count];

    // In the order in which they were added, which is that of their stamps for each aggregate. The retained ones are older.
    private readonly Queue<int> _retained = new();
    private readonly Queue<int> _recent = new();
    private long _retainedBytes;
    private long _unmeasured;
    private int _averageBytes;

    /// <summary>The estimated memory of all entries.</summary>
    public long Bytes { get; private set; }

    /// <summary>The stamps whose records are complete, even if they precede a removed entry.</summary>
    public PinnedStamps Pinned { get; } = new();

    /// <summary>The time at which the oldest entry was added; null if there is none.</summary>
    public TimeSpan? OldestAddedAt => _retained.TryPeek(out var oldest) || _recent.TryPeek(out oldest) ? _entries[oldest].AddedAt : null;

    /// <summary>Adds the record that an aggregate had until a stamp; null if it did not exist.</summary>
    public void Add(string id, AggregateRecord? record, long until, TimeSpan now)
    {
        var slice = _newest[Slices.Of(id)] ??= new(StringComparer.Ordinal);
        ref var newest = ref CollectionsMarshal.GetValueRefOrAddDefault(slice, id, out _);
        ref var older = ref _entries[newest];

        // A transaction may change an aggregate several times.
        if (newest != 0 && older.Until >= until)
            return;
        var entry = new Entry(older.Id ?? id, until, now) { Older = newest, Changes = older.Changes + 1 };
        entry.MeasuredBytes = older.MeasuredBytes;
        if (record is { Bytes: null })
            MeasureIfDue(ref entry, record);
        entry.Record = (object?)record?.Bytes ?? record;

        // Objects take about twice the memory of their serialized form.
        var objectBytes = 2 * (entry.MeasuredBytes > 0 ? entry.MeasuredBytes : _averageBytes);
        var recordBytes = record is null ? 0 : record.Bytes?.Length ?? objectBytes;
        Bytes += entry.Bytes = EntryBytes + (sizeof(char) * id.Length) + recordBytes;
        _recent.Enqueue(newest = _entries.Add(entry));
        if (entry.Older != 0)
            older.Newer = newest;
    }

    /// <summary>Removes the oldest entry, and returns its stamp. States before that stamp are no longer complete.</summary>
    public long RemoveOldest()
    {
        var oldest = Unlink(_retained.Count > 0 ? _retained.Dequeue() : _recent.Dequeue());
        Pinned.RemoveBefore(oldest.Until);
        return oldest.Until;
    }

    /// <summary>
    /// Removes or retains one entry while <see cref="Bytes"/> exceeds a limit, and returns its stamp. Only the pinned ones of the earlier
    /// stamps stay complete. Retained entries get half of the limit, so that new stamps remain readable.
    /// </summary>
    public long Thin(long maxBytes)
    {
        if (_retained.TryPeek(out var retained) && (_retainedBytes > maxBytes / 2 || !IsPinned(_entries[retained])))
            return RemoveOldest();
        var slot = _recent.Dequeue();
        ref var entry = ref _entries[slot];
        if (!IsPinned(entry))
            return Unlink(slot).Until;
        (entry.IsRetained, _retainedBytes) = (true, _retainedBytes + entry.Bytes);
        _retained.Enqueue(slot);
        return entry.Until;
    }

    /// <summary>Returns what an aggregate was at a stamp; null if it has not changed since.</summary>
    public (AggregateRecord? Record, bool IsErased)? Find(int slice, string id, long stamp)
    {
        var found = 0;
        for (var slot = NewestOf(slice, id); slot != 0 && _entries[slot].Until > stamp; slot = _entries[slot].Older)
            found = slot;
        var record = _entries[found].Record;
        return found == 0 ? null
            : (record is byte[] bytes ? codec.Read(bytes) : record as AggregateRecord, ReferenceEquals(record, Erased));
    }

    /// <summary>Returns the aggregates of a slice that have changed after a stamp, in no particular order.</summary>
    public IEnumerable<string> ChangedIn(int slice, long stamp) =>
        _newest[slice]?.Where(newest => _entries[newest.Value].Until > stamp).Select(static newest => newest.Key) ?? [];

    /// <summary>Discards the records of an aggregate, and remembers when it had one.</summary>
    public void Erase(string id) => Discard(NewestOf(Slices.Of(id), id));

    /// <summary>Discards the records of a slice that has left.</summary>
    public void Drop(int slice)
    {
        foreach (var newest in _newest[slice]?.Values ?? Enumerable.Empty<int>())
            Discard(newest);
        _newest[slice] = null;
    }

    public void Clear()
    {
        Pinned.RemoveBefore(long.MaxValue);
        if (OldestAddedAt is null)
            return;
        Array.Clear(_newest);
        _entries.Clear();
        _retained.Clear();
        _recent.Clear();
        (Bytes, _retainedBytes) = (0, 0);
    }

    private int NewestOf(int slice, string id) => _newest[slice]?.GetValueOrDefault(id) ?? 0;

    // An entry that was dropped between the two had no pinned stamp.
    private bool IsPinned(in Entry entry) => Pinned.HasAny(from: _entries[entry.Older].Until, entry.Until);

    /// <summary>Removes the entry in a slot, and returns it.</summary>
    private Entry Unlink(int slot)
    {
        var entry = _entries[slot];
        Resize(ref entry, 0);
        if (entry.Older != 0)
            _entries[entry.Older].Newer = entry.Newer;
        if (entry.Newer != 0)
        {
            _entries[entry.Newer].Older = entry.Older;
        }
        else if (_newest[Slices.Of(entry.Id)] is { } slice && slice.GetValueOrDefault(entry.Id) == slot)
        {
            if (entry.Older != 0)
                slice[entry.Id] = entry.Older;
            else
                slice.Remove(entry.Id);
        }

        _entries.Remove(slot);
        return entry;
    }

    private void Resize(ref Entry entry, int bytes)
    {
        Bytes += bytes - entry.Bytes;
        _retainedBytes += entry.IsRetained ? bytes - entry.Bytes : 0;
        entry.Bytes = bytes;
    }

    private void Discard(int newest)
    {
        for (var slot = newest; slot != 0; slot = _entries[slot].Older)
        {
            ref var entry = ref _entries[slot];
            Resize(ref entry, EntryBytes + (sizeof(char) * entry.Id.Length));
            entry.Record = entry.Record is null ? null : Erased;
        }
    }

    private void MeasureIfDue(ref Entry entry, AggregateRecord record)
    {
        var isSampled = entry.MeasuredBytes == 0 && _unmeasured++ % MeasureEvery == 0;
        if (!isSampled && entry.Changes % MeasureEvery != FirstMeasuredChange)
            return;
        try
        {
            entry.MeasuredBytes = codec.Write(record).Length;
        }
        catch (Exception thrown) when (!StateMachineApi.IsNonDeterministic(thrown))
        {
            // The objects are still valid. Passivation and snapshots report a state that cannot be serialized.
            return;
        }

        if (isSampled)
            _averageBytes = _averageBytes == 0 ? entry.MeasuredBytes : (int)(((7L * _averageBytes) + entry.MeasuredBytes) / 8);
    }

    private struct Entry(string id, long until, TimeSpan addedAt)
    {
        public readonly string Id => id;

        public readonly long Until => until;

        public readonly TimeSpan AddedAt => addedAt;

        /// <summary>An <see cref="AggregateRecord"/>, its bytes or <see cref="Erased"/>; null if the aggregate did not exist.</summary>
        public object? Record { get; set; }

        public int Bytes { get; set; }

        /// <summary>The last measured size of a record of this aggregate; zero for none.</summary>
        public int MeasuredBytes { get; set; }

        public int Changes { get; init; }

        public bool IsRetained { get; set; }

        public int Older { get; set; }

        public int Newer { get; set; }
    }
}
