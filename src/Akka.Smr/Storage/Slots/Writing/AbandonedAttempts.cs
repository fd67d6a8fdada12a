using Akka.Smr.Storage.PostgreSql;

namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>
/// The unconfirmed batches that a new timeline has lacked. The next standby may have one, and then has the same changes as a position
/// that the writer reaches when it sends them again. Each failover adds only the attempts of one batch.
/// </summary>
/// <param name="retained">Counts the changes in the budget.</param>
internal sealed class AbandonedAttempts(RetainedBatches retained)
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

    /// <summary>
    /// Forgets the lists that no batch can confirm any more, and counts the writer's own in the budget. Evicting that one would leave a
    /// slot short. A list that only an open batch has is not counted, because a repetition shares its changes with the retained batches.
    /// </summary>
    /// <param name="pending">The changes that the writer is sending.</param>
    /// <param name="sent">The batches that may still land.</param>
    /// <param name="landed">The batches that have landed, and are not confirmed.</param>
    public void KeepOnly(IReadOnlyList<RowChange> pending, List<SlotBatch> sent, List<SlotBatch> landed)
    {
        var hasPending = false;
        foreach (var (position, changes) in _unconfirmed)
        {
            if (ReferenceEquals(changes, pending))
                hasPending = true;
            else if (!sent.Concat(landed).Any(batch => ReferenceEquals(batch.Changes, changes)))
                _unconfirmed.Remove(position);
        }

        retained.Reserve(hasPending ? pending : []);
    }

    /// <summary>Returns true if a position has this very list, which no later batch has confirmed.</summary>
    public bool Has(long position, IReadOnlyList<RowChange> changes) => ReferenceEquals(_unconfirmed.GetValueOrDefault(position), changes);

    /// <summary>Returns a confirmed position with the same changes, or else the given one.</summary>
    public long EquivalentOf(long position) => _equivalents.GetValueOrDefault(position, position);
}
