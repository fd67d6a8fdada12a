using Akka.Smr.Storage.PostgreSql;

namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>
/// The unconfirmed batches that a new timeline has lacked. The next standby may have one, and then has the same changes as a position
/// that the writer reaches when it sends them again. Each failover adds only the attempts of one batch.
/// </summary>
internal sealed class AbandonedAttempts
{
    private readonly Dictionary<long, IReadOnlyList<RowChange>> _unconfirmed = [];
    private readonly Dictionary<long, long> _equivalents = [];

    /// <param name="position">The position that the attempt leaves.</param>
    /// <param name="confirmed">The last confirmed position before it.</param>
    /// <param name="changes">The changes between the two.</param>
    public void Add(long position, long confirmed, IReadOnlyList<RowChange> changes)
    {
        if (changes.Count == 0)
            _equivalents[position] = EquivalentOf(confirmed);
        else
            _unconfirmed[position] = changes;
    }

    public void OnConfirmed(SlotBatch batch)
    {
        foreach (var (position, changes) in _unconfirmed)
        {
            if (ReferenceEquals(changes, batch.Changes) && _unconfirmed.Remove(position))
                _equivalents[position] = batch.To;
        }

        // The attempt may have landed on the new timeline after all.
        _unconfirmed.Remove(batch.To);
        _equivalents.Remove(batch.To);
    }

    /// <summary>Returns true if a position has this very list, which no later batch has confirmed.</summary>
    public bool Has(long position, IReadOnlyList<RowChange> changes) => ReferenceEquals(_unconfirmed.GetValueOrDefault(position), changes);

    /// <summary>Returns a confirmed position with the same changes, or else the given one.</summary>
    public long EquivalentOf(long position) => _equivalents.GetValueOrDefault(position, position);
}
