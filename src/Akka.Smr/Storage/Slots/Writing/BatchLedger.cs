using Akka.Smr.Storage.PostgreSql;

namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>
/// The batches of one writer. No two batches leave the same position, so a position shows exactly which ones a database has.
/// </summary>
/// <param name="first">The position that the claim has stored.</param>
/// <param name="retained">Gets the confirmed batches.</param>
internal sealed class BatchLedger(long first, RetainedBatches retained)
{
    // The batches after the confirmed position that a read has found, in order. A standby may lack them.
    private readonly List<SlotBatch> _landed = [];

    // The attempts that expect the current position. At most one of them lands.
    private readonly List<SlotBatch> _sent = [];
    private long _highest = first;

    /// <summary>The position after the last commit that has succeeded.</summary>
    public long Confirmed { get; private set; } = first;

    /// <summary>The last position that the database is known to have had.</summary>
    public long Position => _landed is [.., var last] ? last.To : Confirmed;

    /// <summary>Returns the batch for an attempt.</summary>
    public SlotBatch Send(IReadOnlyList<RowChange> changes)
    {
        if (_sent is not [.., var last] || !(ReferenceEquals(last.Changes, changes) || last.Changes.Count + changes.Count == 0))
            _sent.Add(new SlotBatch(Position, ++_highest, changes));
        return _sent[^1];
    }

    /// <summary>Records a position that was read or committed. Returns false if no attempt leaves it.</summary>
    public bool Land(long position)
    {
        var index = _sent.FindIndex(batch => batch.To == position);
        if (index < 0)
            return false;
        _landed.Add(_sent[index]);
        _sent.Clear();
        return true;
    }

    /// <summary>Returns true if an unconfirmed batch with this very list has landed.</summary>
    public bool HasLanded(IReadOnlyList<RowChange> changes) => _landed.Exists(batch => ReferenceEquals(batch.Changes, changes));

    /// <summary>Confirms all batches that have landed.</summary>
    public void Confirm()
    {
        Confirmed = Position;
        _landed.ForEach(retained.Add);
        _landed.Clear();
    }

    /// <summary>
    /// Forgets the batches that a new timeline lacks. Returns the changes of the confirmed ones among them, in order; null if some are no
    /// longer retained.
    /// </summary>
    public List<RowChange>? GoBackTo(long position)
    {
        // A writer that has started on the new timeline may have an attempt under way there.
        Land(position);
        if (position == Position)
            return [];
        _sent.Clear();
        var kept = _landed.FindIndex(batch => batch.To == position) + 1;
        _landed.RemoveRange(kept, _landed.Count - kept);
        if (position == Position)
            return [];
        Confirmed = position;
        return retained.TakeFrom(position);
    }
}
