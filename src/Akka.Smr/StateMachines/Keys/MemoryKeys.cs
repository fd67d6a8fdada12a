using System.Collections.Immutable;

namespace Akka.Smr.StateMachines.Keys;

/// <summary>The idempotency keys of a state machine whose state is in memory.</summary>
internal sealed class MemoryKeys
{
    private static readonly Comparer<KeyRecord> ByExpiry =
        Comparer<KeyRecord>.Create(static (one, other) => one.ExpiryOrder.SequenceCompareTo(other.ExpiryOrder));

    private readonly Dictionary<UInt128, KeyRecord> _byKey = [];
    private readonly ImmutableSortedSet<KeyRecord>.Builder _byExpiry = ImmutableSortedSet.CreateBuilder(ByExpiry);

    public int Count => _byKey.Count;

    /// <summary>The record that expires first.</summary>
    public KeyRecord? First => Count == 0 ? null : _byExpiry.Min;

    public KeyRecord? Find(UInt128 key) => _byKey.TryGetValue(key, out var record) ? record : null;

    public void Add(KeyRecord record)
    {
        _byKey.Add(record.Key, record);
        _byExpiry.Add(record);
    }

    public bool Remove(KeyRecord record) => _byKey.Remove(record.Key) && _byExpiry.Remove(record);

    /// <summary>Returns the current records without copying them. Later changes do not affect the result.</summary>
    public IReadOnlyCollection<KeyRecord> Capture() => _byExpiry.ToImmutable();
}
