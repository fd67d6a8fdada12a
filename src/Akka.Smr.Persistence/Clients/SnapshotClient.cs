using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Clients;

/// <summary>Saves, loads and deletes snapshots without deserializing them.</summary>
/// <param name="client">The journal.</param>
/// <param name="whileClosed">True to use a closed journal too.</param>
internal sealed class SnapshotClient(JournalClient client, bool whileClosed = false)
{
    /// <summary>Returns the range of the snapshot with one number.</summary>
    public static SnapshotRange RangeOf(string persistenceId, long sequenceNr) => new()
    {
        PersistenceId = persistenceId,
        MinSequenceNr = sequenceNr,
        MaxSequenceNr = sequenceNr,
        MinTimestamp = long.MinValue,
        MaxTimestamp = long.MaxValue,
    };

    /// <summary>Saves a snapshot of any size atomically. It replaces one with the same number.</summary>
    public async Task Save(string persistenceId, long sequenceNr, SnapshotRow row, Fence? fence = null, Fence? known = null)
    {
        await client.Blobs.StageIfLarge(row, row.Payload).ConfigureAwait(false);
        var put = new PutSnapshot
        {
            PersistenceId = persistenceId,
            SequenceNr = sequenceNr,
            Row = row,
            Fence = fence,
            Known = known,
            WhileClosed = whileClosed,
        };
        if (await client.ExecuteUnlessLost(put, persistenceId, known).ConfigureAwait(false) is Fenced fenced)
            throw WriterFencedException.Of(fenced, "save snapshot", sequenceNr, persistenceId);
    }

    /// <summary>Returns the snapshot with the highest number in a range, with its bytes; null if there is none.</summary>
    public async Task<FoundSnapshot?> Load(SnapshotRange range)
    {
        // A snapshot may be deleted while it is read, usually because a later one was saved.
        while (await Find(range).ConfigureAwait(false) is ({ } found, var index))
        {
            if (await client.Blobs.TryLoad(found.Row.Payload, index, CancellationToken.None).ConfigureAwait(false))
                return found;
        }

        return null;
    }

    /// <summary>Returns the snapshot with the highest number in a range, without the bytes of its blob; null if there is none.</summary>
    public async Task<Answer<FoundSnapshot?>> Find(SnapshotRange range)
    {
        while (true)
        {
            var (reply, index) = await client.Query<object?>(new FindSnapshot { Range = range, WhileClosed = whileClosed })
                .ConfigureAwait(false);
            if (reply is not Remaining remaining)
                return new Answer<FoundSnapshot?>(reply as FoundSnapshot, index);
            range = remaining.Range;
        }
    }

    /// <summary>Deletes the snapshots of a range, the oldest first.</summary>
    public async Task Delete(SnapshotRange range, Fence? known = null)
    {
        for (var rest = range; ;)
        {
            var remove = new RemoveSnapshots { Range = rest, WhileClosed = whileClosed, Known = known };
            var reply = await client.ExecuteUnlessLost(remove, range.PersistenceId, known).ConfigureAwait(false);
            if (reply is Fenced fenced)
                throw WriterFencedException.Of(fenced, "delete the snapshots up to", range.MaxSequenceNr, range.PersistenceId);
            if (reply is not Remaining remaining)
                return;
            rest = remaining.Range;
        }
    }
}
