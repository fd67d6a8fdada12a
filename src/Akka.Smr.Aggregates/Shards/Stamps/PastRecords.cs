using Akka.Smr.Aggregates.Model;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards.Stamps;

/// <summary>The records that a replica's decisions have replaced, each with the stamp of the replacement. It is not replicated.</summary>
internal sealed class PastRecords(AggregateRecordCodec codec)
{
    // The estimated size of an entry without its id and record.
    private const int EntryBytes = 160;

    // Serializing every record would slow down commands. A busy aggregate is measured by itself, and the others by a sample.
    private const int MeasureEvery = 16;
    private const int FirstMeasuredChange = 4;

    private static readonly object Erased = new();

    // The newest entry of each aggregate, by slice and id.
    private readonly Dictionary<string, Entry>?[] _newest = new Dictionary<string, Entry>?[Slices.Count];

    // In the order in which they were added, which is that of their stamps for each aggregate.
    private readonly Queue<Entry> _all = new();
    private long _unmeasured;
    private int _averageBytes;

    /// <summary>The estimated memory of all entries.</summary>
    public long Bytes { get; private set; }

    /// <summary>The time at which the oldest entry was added; null if there is none.</summary>
    public TimeSpan? OldestAddedAt => _all.TryPeek(out var oldest) ? oldest.AddedAt : null;

    /// <summary>Adds the record that an aggregate had until a stamp; null if it did not exist.</summary>
    public void Add(string id, AggregateRecord? record, long until, TimeSpan now)
    {
        var slice = _newest[Slices.Of(id)] ??= new(StringComparer.Ordinal);
        var older = slice.GetValueOrDefault(id);

        // A transaction may change an aggregate several times.
        if (older?.Until >= until)
            return;
        var entry = new Entry(older?.Id ?? id, until, now) { Older = older, Changes = (older?.Changes ?? 0) + 1 };
        entry.MeasuredBytes = older?.MeasuredBytes ?? 0;
        if (record is { Bytes: null })
            MeasureIfDue(entry, record);
        entry.Record = (object?)record?.Bytes ?? record;

        // Objects take about twice the memory of their serialized form.
        var objectBytes = 2 * (entry.MeasuredBytes > 0 ? entry.MeasuredBytes : _averageBytes);
        var recordBytes = record is null ? 0 : record.Bytes?.Length ?? objectBytes;
        Bytes += entry.Bytes = EntryBytes + (sizeof(char) * id.Length) + recordBytes;
        older?.Newer = entry;
        _all.Enqueue(slice[entry.Id] = entry);
    }

    /// <summary>Removes the oldest entry, and returns its stamp. States before that stamp are no longer complete.</summary>
    public long RemoveOldest()
    {
        var oldest = _all.Dequeue();
        Bytes -= oldest.Bytes;
        if (oldest.Newer is { } newer)
            newer.Older = null;
        else if (_newest[Slices.Of(oldest.Id)] is { } slice && slice.GetValueOrDefault(oldest.Id) == oldest)
            slice.Remove(oldest.Id);
        return oldest.Until;
    }

    /// <summary>Returns what an aggregate was at a stamp; null if it has not changed since.</summary>
    public (AggregateRecord? Record, bool IsErased)? Find(int slice, string id, long stamp)
    {
        Entry? found = null;
        for (var entry = _newest[slice]?.GetValueOrDefault(id); entry?.Until > stamp; entry = entry.Older)
            found = entry;
        return found is null ? null
            : (found.Record is byte[] bytes ? codec.Read(bytes) : found.Record as AggregateRecord, ReferenceEquals(found.Record, Erased));
    }

    /// <summary>Returns the aggregates of a slice that have changed after a stamp, in no particular order.</summary>
    public IEnumerable<string> ChangedIn(int slice, long stamp) =>
        _newest[slice]?.Values.Where(entry => entry.Until > stamp).Select(static entry => entry.Id) ?? [];

    /// <summary>Discards the records of an aggregate, and remembers when it had one.</summary>
    public void Erase(string id) => Discard(_newest[Slices.Of(id)]?.GetValueOrDefault(id));

    /// <summary>Discards the records of a slice that has left.</summary>
    public void Drop(int slice)
    {
        foreach (var newest in _newest[slice]?.Values ?? Enumerable.Empty<Entry>())
            Discard(newest);
        _newest[slice] = null;
    }

    public void Clear()
    {
        if (_all.Count == 0)
            return;
        Array.Clear(_newest);
        _all.Clear();
        Bytes = 0;
    }

    private void Discard(Entry? newest)
    {
        for (var entry = newest; entry is not null; entry = entry.Older)
        {
            var kept = EntryBytes + (sizeof(char) * entry.Id.Length);
            (Bytes, entry.Bytes, entry.Record) = (Bytes - entry.Bytes + kept, kept, entry.Record is null ? null : Erased);
        }
    }

    private void MeasureIfDue(Entry entry, AggregateRecord record)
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

    private sealed class Entry(string id, long until, TimeSpan addedAt)
    {
        public string Id => id;

        public long Until => until;

        public TimeSpan AddedAt => addedAt;

        /// <summary>An <see cref="AggregateRecord"/>, its bytes or <see cref="Erased"/>; null if the aggregate did not exist.</summary>
        public object? Record { get; set; }

        public int Bytes { get; set; }

        /// <summary>The last measured size of a record of this aggregate; zero for none.</summary>
        public int MeasuredBytes { get; set; }

        public int Changes { get; init; }

        public Entry? Older { get; set; }

        public Entry? Newer { get; set; }
    }
}
