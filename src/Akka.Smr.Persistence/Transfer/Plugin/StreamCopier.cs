namespace Akka.Smr.Persistence.Transfer.Plugin;

/// <summary>Makes the target's events, highest number and snapshots of one persistence id equal to the source's. Thread-safe.</summary>
internal sealed class StreamCopier(
    PluginReader source, PluginEncoder encoder, JournalEnd target, ImportTally tally, Func<string, bool> mayLackEvents)
{
    private const int PageEvents = 500;

    public static JournalTransferException SourceChanged(string id) => new(
        $"The source of \"{id}\" has changed during Finish, so the copy is incomplete. Stop all its writers, and call Finish again.");

    /// <summary>Copies what is new. In the step that verifies, it also compares and corrects what was copied before.</summary>
    public async Task Copy(string id, bool mustExist, JournalTransferStep step)
    {
        var (highest, copied) = (await source.Highest(id).ConfigureAwait(false), await target.HighestOf(id).ConfigureAwait(false));
        if (highest < copied)
        {
            throw new JournalTransferException(
                $"The target has \"{id}\" up to number {copied}, but the source ends at {highest}. The import began with another source. "
                + "Use that source, or start again with an empty target.");
        }

        if (highest == 0 && mustExist)
        {
            throw new JournalTransferException(
                $"The read journal lists \"{id}\", but the source's journal does not know it. Check that both use the same database. "
                + "If the id has never had events, add it to UnlistedIds.");
        }

        if (highest > copied && step != JournalTransferStep.CopyingEvents)
            throw SourceChanged(id);
        var compares = step == JournalTransferStep.VerifyingEvents;
        var after = compares ? 0 : copied;
        var (first, last) = await CopyEvents(id, after, highest, compares).ConfigureAwait(false);

        // Snapshots are read after the events, because a running actor saves one before it deletes the events.
        var covered = await CopySnapshots(id, compares).ConfigureAwait(false);
        if (after == 0 && first - 1 > covered && !mayLackEvents(id))
        {
            throw new JournalTransferException(
                $"Cannot import \"{id}\": its events {covered + 1} to {first - 1} are deleted, and no snapshot covers them. Check "
                + "SnapshotPluginId, or let the actor save a snapshot. If it does not need those events, accept it in MayLackEvents.");
        }

        // The number is read again, because a running actor may have written events and a snapshot meanwhile.
        if (covered > highest && !mayLackEvents(id) && await source.Highest(id).ConfigureAwait(false) is var end && covered > end)
        {
            throw new JournalTransferException(
                $"Cannot import \"{id}\": it has snapshot {covered}, but its journal ends at {end}, so later events may be missing. Check "
                + "the database of JournalPluginId. If the id's last events were deleted or rejected, accept it in MayLackEvents.");
        }

        if (highest > Math.Max(copied, last))
            await target.RaiseHighestNumbers([new HighestNumber(id, highest)]).ConfigureAwait(false);
    }

    // A plugin that stores no timestamp or writer may return another one in each replay.
    private static bool IsCopy(TransferredEvent original, TransferredEvent copy) => original.AdapterManifest == copy.AdapterManifest
        && (original with { Offset = copy.Offset, Timestamp = copy.Timestamp }).IsCopiedBy(copy, keepsWriters: false);

    /// <summary>Returns the first and the last number that the source has in the range. Without events, the first is after it.</summary>
    private async Task<(long First, long Last)> CopyEvents(string id, long after, long highest, bool compares)
    {
        var (first, last, offset) = (highest + 1, 0L, 0L);
        for (; after < highest; after += PageEvents)
        {
            var upTo = Math.Min(after + PageEvents, highest);
            var events = await source.Events(id, after, upTo).ConfigureAwait(false);
            var copies = compares ? await target.EventsOf(id, after, upTo).ConfigureAwait(false) : [];
            var missing = new List<TransferredEvent>();
            foreach (var original in events.Select(stored => encoder.Encode(id, stored)))
            {
                // An id's offsets must ascend with its numbers, so all events after a corrected one get new offsets too.
                if (copies.Remove(original.SequenceNr, out var copy) && copy.Offset > offset && IsCopy(original, copy))
                    offset = copy.Offset;
                else
                    missing.Add(original with { Offset = offset = tally.NextOffset() });
                (first, last) = (Math.Min(first, original.SequenceNr), original.SequenceNr);
            }

            if (copies.Count > 0)
                await target.RemoveEvents([.. copies.Values.Select(static deleted => deleted.Offset)]).ConfigureAwait(false);
            await target.PutEvents(missing).ConfigureAwait(false);
            if (copies.Count + missing.Count > 0)
                tally.ChangedId = id;
            tally.Update(sum => sum with
            {
                CopiedEvents = sum.CopiedEvents + missing.Count,
                RemovedEvents = sum.RemovedEvents + copies.Count,
                VerifiedEvents = sum.VerifiedEvents + events.Count - missing.Count,
            });
        }

        return (first, last);
    }

    /// <summary>Returns the number of the latest snapshot; zero if there is none.</summary>
    private async Task<long> CopySnapshots(string id, bool compares)
    {
        var (latest, copies) = (0L, await target.SnapshotsOf(id).ConfigureAwait(false));
        await foreach (var found in source.Snapshots(id).ConfigureAwait(false))
        {
            var (number, time) = (found.Metadata.SequenceNr, found.Metadata.Timestamp);
            var key = new SnapshotKey(id, number, (time.Kind == DateTimeKind.Local ? time.ToUniversalTime() : time).Ticks);
            latest = Math.Max(latest, key.SequenceNr);
            var isCopied = copies.Remove(key.SequenceNr, out var copy) && copy == key;
            if (isCopied && !compares)
                return latest;
            var original = encoder.Encode(key, found.Snapshot);
            if (isCopied && original.IsCopiedBy(await target.LoadSnapshot(key).ConfigureAwait(false)))
            {
                tally.Update(static sum => sum with { VerifiedSnapshots = sum.VerifiedSnapshots + 1 });
                continue;
            }

            await target.PutSnapshot(original).ConfigureAwait(false);
            tally.ChangedId = id;
            tally.Update(static sum => sum with { CopiedSnapshots = sum.CopiedSnapshots + 1 });
        }

        foreach (var deleted in copies.Values)
        {
            await target.RemoveSnapshot(deleted).ConfigureAwait(false);
            tally.ChangedId = id;
        }

        return latest;
    }
}
