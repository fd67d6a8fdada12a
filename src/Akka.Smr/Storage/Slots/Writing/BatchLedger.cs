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
    private readonly AbandonedAttempts _abandoned = new(retained);
    private long _highest = first;

    // The position after the last retained batch. It exceeds the confirmed one until the batches that a timeline lacks are repeated.
    private long _retainedTo = first;

    // The changes that the writer was sending at the last failover, until they are confirmed or given up.
    private IReadOnlyList<RowChange> _pending = [];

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
        KeepAttemptsOf(_pending.Count == 0 || HasLanded(_pending) ? [] : _pending);
        foreach (var batch in _landed)
        {
            // The original batches stay instead of their repetition, because the next standby may have more of them than this one had.
            retained.Add(batch.From == _retainedTo ? batch : new SlotBatch(_retainedTo, batch.To, []));
            _retainedTo = batch.To;
            _abandoned.OnConfirmed(batch);
        }

        _landed.Clear();
    }

    /// <summary>Records that the writer will not send its unconfirmed changes again. An attempt that it has sent may still land.</summary>
    public void GiveUp() => KeepAttemptsOf([]);

    /// <summary>
    /// Continues from the position on a new timeline. Returns the confirmed changes that it lacks, in order; null if some are no longer
    /// retained. The next batch that lands must repeat them.
    /// </summary>
    /// <param name="position">The position.</param>
    /// <param name="unconfirmed">The changes that the writer is sending.</param>
    public List<RowChange>? MoveTo(long position, IReadOnlyList<RowChange> unconfirmed)
    {
        // A writer that has started on the new timeline may have an attempt under way there.
        Land(position);
        RememberAttemptsAfter(position);
        if (position != Position)
            AbandonAfter(position);
        if (_landed.Count == 0 && _abandoned.Has(position, unconfirmed))
        {
            Confirmed = _retainedTo;
            _landed.Add(new SlotBatch(_retainedTo, position, unconfirmed));
        }

        var equivalent = _abandoned.EquivalentOf(position);
        var lost = _landed.Count > 0 || equivalent == _retainedTo ? [] : retained.ChangesFrom(equivalent);

        // This comes last, because it may evict a batch that the timeline lacks.
        KeepAttemptsOf(unconfirmed);
        return lost;
    }

    private void KeepAttemptsOf(IReadOnlyList<RowChange> pending)
    {
        _pending = pending;
        _abandoned.KeepOnly(pending, _sent, _landed);
    }

    /// <summary>Another standby may have one of these attempts, even if the new timeline lacks nothing else.</summary>
    private void RememberAttemptsAfter(long position)
    {
        // After a batch with changes has landed, the writer sends only empty ones until one is confirmed.
        var kept = LandedUpTo(position);
        IReadOnlyList<RowChange> landed = [];
        foreach (var (index, batch) in _landed.Index())
        {
            landed = batch.Changes.Count > 0 ? batch.Changes : landed;
            if (index >= kept)
                _abandoned.Add(batch.To, Confirmed, landed);
        }

        foreach (var attempt in _sent)
            _abandoned.Add(attempt.To, Confirmed, attempt.Changes.Count > 0 ? attempt.Changes : landed);
    }

    private void AbandonAfter(long position)
    {
        var kept = LandedUpTo(position);
        _sent.Clear();
        _landed.RemoveRange(kept, _landed.Count - kept);
        if (kept == 0)
            Confirmed = position;
    }

    private int LandedUpTo(long position) => _landed.FindIndex(batch => batch.To == position) + 1;
}
