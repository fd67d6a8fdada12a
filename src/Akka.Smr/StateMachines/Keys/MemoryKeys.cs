using System.Collections.Immutable;

namespace Akka.Smr.StateMachines.Keys;

/// <summary>The idempotency keys of a state machine whose state is in memory.</summary>
internal sealed class MemoryKeys
{
    // One dictionary would need a fifth of a nearly full heap to grow.
    private const int Parts = 32;

    // The approximate memory of an array's header and a tree node, and of a dictionary's slot.
    private const int RecordOverheadBytes = 76;
    private const int SlotBytes = 36;

    private static readonly Comparer<KeyRecord> ByExpiry =
        Comparer<KeyRecord>.Create(static (one, other) => one.ExpiryOrder.SequenceCompareTo(other.ExpiryOrder));

    private readonly Dictionary<UInt128, KeyRecord>?[] _byKey = new Dictionary<UInt128, KeyRecord>?[Parts];
    private readonly ImmutableSortedSet<KeyRecord>.Builder _byExpiry = ImmutableSortedSet.CreateBuilder(ByExpiry);

    public int Count => _byExpiry.Count;

    /// <summary>The approximate size in memory.</summary>
    public long Bytes { get; private set; }

    /// <summary>The total length of the records.</summary>
    public long RecordBytes { get; private set; }

    /// <summary>The record that expires first.</summary>
    public KeyRecord? First => Count == 0 ? null : _byExpiry.Min;

    /// <summary>Returns the expiry of the record at a position in the order of expiry.</summary>
    public long ExpiryAt(int position) => _byExpiry[position].ExpiresAt;

    public KeyRecord? Find(UInt128 key) => PartOf(key) is { } part && part.TryGetValue(key, out var record) ? record : null;

    public void Add(KeyRecord record)
    {
        var part = PartOf(record.Key) ??= [];
        var slots = part.Capacity;
        part.Add(record.Key, record);
        _byExpiry.Add(record);
        RecordBytes += record.Bytes.Length;
        Bytes += RecordOverheadBytes + record.Bytes.Length + ((long)SlotBytes * (part.Capacity - slots));
    }

    public bool Remove(KeyRecord record)
    {
        if (PartOf(record.Key)?.Remove(record.Key) != true)
            return false;
        Bytes -= RecordOverheadBytes + record.Bytes.Length;
        RecordBytes -= record.Bytes.Length;
        return _byExpiry.Remove(record);
    }

    /// <summary>Returns the current records without copying them. Later changes do not affect the result.</summary>
    public IReadOnlyCollection<KeyRecord> Capture() => _byExpiry.ToImmutable();

    private ref Dictionary<UInt128, KeyRecord>? PartOf(UInt128 key) => ref _byKey[(ulong)(key >> 64) % Parts];
}
