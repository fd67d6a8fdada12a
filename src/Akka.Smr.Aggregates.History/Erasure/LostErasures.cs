using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Extensibility;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Aggregates.History.Erasure;

/// <summary>Archives the recorded erasures that a restored journal lacks, because the feeds may no longer have their events.</summary>
/// <remarks>
/// A record stays when <c>restore-purged</c> undoes its erasure. The shards know what their last restore has undone, and the journal's
/// confirmation covers the restores before its backup.
/// </remarks>
/// <param name="archive">The history.</param>
/// <param name="locate">Asks the region for an aggregate's location.</param>
internal sealed class LostErasures(RegionArchive archive, Func<string, Task<EventLocation?>> locate)
{
    // An append under the region's own name would restart the history before the last batch.
    private string Source => $"{archive.Settings.Name}|erased";

    public async Task Repeat(CancellationToken cancellation)
    {
        var settings = archive.Settings;
        var shards = await ShardErasures.Read(new PurgeScope(archive.Smr, settings.Name, cancellation)).ConfigureAwait(false);
        var records = new ErasureRecords(settings.Name, settings.Group.Backup);
        if (records.Directory.Length == 0 && Array.Exists(shards, static shard => shard.Page.HasBackupDirectory))
        {
            throw new InvalidOperationException(
                $"The history of the region \"{settings.Name}\" was not restarted, because this node cannot read the records of its "
                + "erasures. Call SkipLostEvents on a node that has the region's backup directory.");
        }

        var recorded = await records.Read(archive.Smr.System, settings.RestoreFrom).WaitAsync(cancellation).ConfigureAwait(false);
        var settledUpTo = await RestoredHistory.SettledUpTo(archive, cancellation).ConfigureAwait(false);
        var newest = recorded.Where(erasure => erasure.Stamp > settledUpTo && !IsUndone(erasure, shards))
            .OrderByDescending(static erasure => erasure.Stamp).DistinctBy(static erasure => erasure.Id);
        foreach (var batch in newest.Chunk(Archiver.ErasuresPerBatch))
        {
            while (!await TryAppend(batch, cancellation).ConfigureAwait(false))
                cancellation.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Returns true if the region's last restore has lost an erasure, and has not repeated it.</summary>
    private static bool IsUndone(RecordedErasure erasure, ShardErasures[] shards) =>
        ShardErasures.IsAfterBackup(erasure, shards) && erasure.Stamp <= ShardErasures.RestoredAt(shards);

    /// <summary>Returns false if another caller has appended meanwhile.</summary>
    private async Task<bool> TryAppend(RecordedErasure[] batch, CancellationToken cancellation)
    {
        var state = await archive.Journal.Query<ArchiveRow>(new GetArchive { Source = Source }, 0, cancellation).ConfigureAwait(false);
        var found = await Task.WhenAll(batch.Select(erasure => EventIfLost(erasure, cancellation))).ConfigureAwait(false);
        return found.OfType<ArchivedEvent>().ToList() is not [_, ..] lost
            || await archive.Journal.Execute(state.Value.Append(Source, [], lost)).WaitAsync(cancellation).ConfigureAwait(false) is true;
    }

    private async Task<ArchivedEvent?> EventIfLost(RecordedErasure erasure, CancellationToken cancellation)
    {
        var last = await LastRowOf(erasure.Id, cancellation).ConfigureAwait(false);
        if (last is null || last.Timestamp >= erasure.Stamp || last.Tags.Contains(AggregateErased.Tag))
            return null;

        // An aggregate that still exists was brought back, even if neither the shards nor the journal know that restore.
        var version = (await locate(erasure.Id).ConfigureAwait(false))?.Version;
        if (version is { Sequence: > 0 } current && current.Incarnation == last.SourceIncarnation)
            return null;
        var erased = new AggregateEvent(erasure.Id, last.SourceSequenceNr + 1, new AggregateErased())
        {
            At = new DateTimeOffset(erasure.Stamp, TimeSpan.Zero),
            Incarnation = last.SourceIncarnation,
            IsLast = true,
            Tags = [AggregateErased.Tag],
        };
        var body = EntityMessages.Encode(archive.Smr.System.Serialization, erased.Event);
        return new ArchivedEvent { Row = Archiver.RowOf(archive, erased, body), ErasesEarlier = true };
    }

    private async Task<EventRow?> LastRowOf(string id, CancellationToken cancellation)
    {
        var (reader, persistenceId) = (new EventReader(archive.Journal), archive.PersistenceIdOf(id));
        var stream = await reader.Stream(persistenceId, cancellation).ConfigureAwait(false);
        if (stream.Value.Highest == 0)
            return null;
        var range = reader.Range(Listing.Stream, persistenceId, stream.Value.Highest - 1, stream.Value.Highest);
        range.IsForErasure = true;
        var page = await archive.Journal.Query<Page>(range, stream.Index, cancellation).ConfigureAwait(false);
        return page.Value.Rows is [var row] ? EventRow.Parser.ParseFrom(row) : null;
    }
}
