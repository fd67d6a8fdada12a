namespace Akka.Smr.Persistence.Transfer;

/// <summary>One call of an import or export. It holds one page of each end in memory, and keeps no state between calls.</summary>
internal sealed class JournalTransfer(ITransferEnd source, ITransferEnd target, bool hasSnapshots, Action<JournalTransferProgress> report)
{
    private const string StopWriters = "Stop all writers of the source, and call Finish again.";

    private JournalTransferProgress _progress = new();

    /// <summary>Copies the new events and snapshots while the source is in use. It misses late commits and deletions of events.</summary>
    public async Task<JournalTransferProgress> Copy()
    {
        await CopyEvents().ConfigureAwait(false);
        await CopySnapshots(comparesBytes: false).ConfigureAwait(false);
        return Report(_progress with { Step = JournalTransferStep.Done });
    }

    /// <summary>Makes the target equal to a source that does not change, and completes the transfer.</summary>
    public async Task<JournalTransferProgress> Finish()
    {
        var before = await source.Fingerprint().ConfigureAwait(false);
        await CopyEvents().ConfigureAwait(false);
        await CopySnapshots(comparesBytes: true).ConfigureAwait(false);
        await VerifyEvents().ConfigureAwait(false);
        Report(_progress with { Step = JournalTransferStep.CopyingHighestNumbers, Offset = _progress.LastOffset });
        await foreach (var numbers in source.HighestNumbers().ConfigureAwait(false))
            await target.RaiseHighestNumbers(numbers).ConfigureAwait(false);
        if (await source.Fingerprint().ConfigureAwait(false) != before)
            throw new JournalTransferException($"The source has changed during Finish, so the copy is incomplete. {StopWriters}");
        await target.Complete(_progress.LastOffset).ConfigureAwait(false);
        return Report(_progress with { Step = JournalTransferStep.Done });
    }

    private async Task CopyEvents()
    {
        var last = await source.LastOffset().ConfigureAwait(false);
        var copied = await target.Begin().ConfigureAwait(false);
        if (copied > last)
            throw new JournalTransferException(
                $"The target has events up to offset {copied}, but the source ends at {last}. The transfer began with another source. "
                + "Use that source, or start again with an empty target.");
        Report(_progress with { Step = JournalTransferStep.CopyingEvents, Offset = copied, LastOffset = last });
        while (await source.ReadEvents(_progress.Offset, last).ConfigureAwait(false) is [.., var end] page)
        {
            await target.PutEvents(page).ConfigureAwait(false);
            Report(_progress with { Offset = end.Offset, CopiedEvents = _progress.CopiedEvents + page.Count });
        }

        _progress = _progress with { Offset = last };
    }

    private async Task VerifyEvents()
    {
        Report(_progress with { Step = JournalTransferStep.VerifyingEvents, Offset = 0 });
        for (var after = 0L; after < long.MaxValue;)
        {
            var page = await source.ReadEvents(after, long.MaxValue).ConfigureAwait(false);
            var upTo = page is [.., var end] ? end.Offset : long.MaxValue;
            if (await Correct(after, upTo, page).ConfigureAwait(false) is not null
                && await Correct(after, upTo, page).ConfigureAwait(false) is { } offset)
            {
                throw new JournalTransferException(
                    $"The event at offset {offset} differs from its source after it was copied again. Check that nothing else writes to "
                    + "the target, and that the target's columns can hold the event's values.");
            }

            after = upTo;
            var verified = _progress.VerifiedEvents + page.Count;
            Report(_progress with { Offset = Math.Min(upTo, _progress.LastOffset), VerifiedEvents = verified });
        }
    }

    /// <summary>Makes a range of the target hold exactly these events. Returns an offset that differed; null if none did.</summary>
    private async Task<long?> Correct(long after, long upTo, IReadOnlyList<TransferredEvent> events)
    {
        var missing = events.ToDictionary(static one => one.Offset);
        long? differing = null;
        while (after < upTo && await target.ReadEvents(after, upTo).ConfigureAwait(false) is [.., var end] copies)
        {
            var extra = new List<long>();
            foreach (var copy in copies)
            {
                if (!missing.TryGetValue(copy.Offset, out var original))
                    extra.Add(copy.Offset);
                else if (original.IsCopiedBy(copy, target.KeepsWriters))
                    missing.Remove(copy.Offset);
            }

            if (extra.Count > 0)
            {
                await target.RemoveEvents(extra).ConfigureAwait(false);
                (differing, _progress) = (extra[0], _progress with { RemovedEvents = _progress.RemovedEvents + extra.Count });
            }

            after = end.Offset;
        }

        if (missing.Count == 0)
            return differing;
        await target.PutEvents([.. events.Where(one => missing.ContainsKey(one.Offset))]).ConfigureAwait(false);
        _progress = _progress with { CopiedEvents = _progress.CopiedEvents + missing.Count };
        return missing.Keys.Min();
    }

    private async Task CopySnapshots(bool comparesBytes)
    {
        if (!hasSnapshots)
            return;
        Report(_progress with { Step = JournalTransferStep.CopyingSnapshots });
        await foreach (var keys in target.SnapshotKeys().ConfigureAwait(false))
        {
            foreach (var (key, timestamp) in keys.Zip(await source.SnapshotTimestamps(keys).ConfigureAwait(false)))
            {
                if (timestamp is null)
                    await target.RemoveSnapshot(key).ConfigureAwait(false);
            }
        }

        await foreach (var keys in source.SnapshotKeys().ConfigureAwait(false))
        {
            foreach (var (key, timestamp) in keys.Zip(await target.SnapshotTimestamps(keys).ConfigureAwait(false)))
            {
                var isCopied = timestamp == key.Timestamp;
                if (comparesBytes || !isCopied)
                    await CopySnapshot(key, isCopied, comparesBytes).ConfigureAwait(false);
            }

            Report(_progress);
        }
    }

    private async Task CopySnapshot(SnapshotKey key, bool isCopied, bool comparesBytes)
    {
        if (await source.LoadSnapshot(key).ConfigureAwait(false) is not { } original)
            return;
        if (!isCopied || !await HasCopy().ConfigureAwait(false))
        {
            await target.PutSnapshot(original).ConfigureAwait(false);
            _progress = _progress with { CopiedSnapshots = _progress.CopiedSnapshots + 1 };
            if (comparesBytes && !await HasCopy().ConfigureAwait(false))
                throw new JournalTransferException(
                    $"The snapshot {key.SequenceNr} of \"{key.PersistenceId}\" differs from its source after it was copied. Check that "
                    + "nothing else writes to the target, and that the target's columns can hold the snapshot's values.");
        }

        if (comparesBytes)
            _progress = _progress with { VerifiedSnapshots = _progress.VerifiedSnapshots + 1 };

        async Task<bool> HasCopy() => original.IsCopiedBy(await target.LoadSnapshot(key).ConfigureAwait(false));
    }

    private JournalTransferProgress Report(JournalTransferProgress progress)
    {
        report(_progress = progress);
        return progress;
    }
}
