using Akka.Persistence.Log.Events;

namespace Akka.Persistence.Log.Segments;

/// <summary>Builds a segment journal with the content of another journal, under the pending manifest.</summary>
internal static class SegmentMigration
{
    /// <summary>
    /// Copies all persistence ids durably, and then loads the copy and compares it, because the caller is about to discard the source.
    /// </summary>
    public static void CopyAndCompare(IJournalStore source, SegmentFolder folder, int segmentBytes, Action<long, long> report)
    {
        var (done, total) = (0L, 2L * source.Ids.Count);
        using (var target = SegmentJournal.Open(folder, new Manifest(Guid.NewGuid(), []), folder.PendingManifest, segmentBytes))
        {
            foreach (var id in source.Ids)
            {
                // One event at a time, so that segments end near their capacity. The target flushes whenever a segment is full.
                foreach (var stored in EventsOf(source, id, () => report(done, total)))
                    target.Append([(id, stored)]);
                if (!target.Contains(id))
                    target.AddDeleted(id, source.HighestOf(id));
                done++;
            }

            target.PrepareForClose();
        }

        var manifest = Manifest.Read(folder.PendingManifest, folder.Disk.Read(folder.PendingManifest));
        using var copy = SegmentJournal.OpenReadOnly(folder, manifest);
        if (copy.Problems is [var problem, ..])
            throw new IOException(problem);
        foreach (var id in source.Ids)
        {
            var expected = EventsOf(source, id, () => report(done, total)).Select(Digest);
            if (copy.HighestOf(id) != source.HighestOf(id) || !expected.SequenceEqual(EventsOf(copy, id, static () => { }).Select(Digest)))
                throw new IOException($"the copied events of {id} differ from the original ones");
            done++;
        }

        report(done, total);
    }

    private static (long, long) Digest(StoredEvent stored) => (stored.SequenceNr, stored.ChecksumAt(0));

    private static IEnumerable<StoredEvent> EventsOf(IJournalStore store, string id, Action beforeRead)
    {
        // The highest number may be the maximum, after which SQLite has no key to start from.
        for (var next = 1L; next <= store.HighestOf(id);)
        {
            beforeRead();
            var batch = Read(store, id, next);
            if (batch.Count == 0)
                yield break;
            foreach (var stored in batch)
                yield return stored;
            next = batch[^1].SequenceNr + 1;
        }
    }

    private static List<StoredEvent> Read(IJournalStore store, string id, long from)
    {
        try
        {
            return store.Read(id, from, long.MaxValue, long.MaxValue);
        }
        catch (RefusedException corrupt) when (store is SegmentJournal)
        {
            throw new IOException($"the copied events of {id} cannot be read back", corrupt);
        }
        catch (RefusedException corrupt)
        {
            throw new InvalidDataException(corrupt.Message, corrupt);
        }
    }
}
