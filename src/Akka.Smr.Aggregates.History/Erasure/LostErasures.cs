using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Extensibility;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Aggregates.History.Erasure;

/// <summary>Archives the recorded erasures that a restored journal lacks, because the feeds may no longer have their events.</summary>
/// <param name="archive">The history.</param>
/// <param name="locate">Asks the region for an aggregate's location.</param>
internal sealed class LostErasures(RegionArchive archive, Func<string, Task<EventLocation?>> locate)
{
    // An append under the region's own name would restart the history before the last batch.
    private string Source => $"{archive.Settings.Name}|erased";

    public async Task Repeat(CancellationToken cancellation)
    {
        var settings = archive.Settings;
        if (settings.RestorePurged)
            return;
        var records = new ErasureRecords(settings.Name, settings.Group.Backup);
        if (records.Directory.Length == 0)
            await ThrowIfShardsHaveDirectory(cancellation).ConfigureAwait(false);
        var recorded = await records.Read(archive.Smr.System, settings.RestoreFrom).WaitAsync(cancellation).ConfigureAwait(false);
        var newest = recorded.OrderByDescending(static erasure => erasure.Stamp).DistinctBy(static erasure => erasure.Id);
        foreach (var batch in newest.Chunk(Archiver.ErasuresPerBatch))
        {
            while (!await TryAppend(batch, cancellation).ConfigureAwait(false))
                cancellation.ThrowIfCancellationRequested();
        }
    }

    private async Task ThrowIfShardsHaveDirectory(CancellationToken cancellation)
    {
        var shards = await ShardErasures.Read(new PurgeScope(archive.Smr, archive.Settings.Name, cancellation)).ConfigureAwait(false);
        if (Array.Exists(shards, static shard => shard.Page.HasBackupDirectory))
        {
            throw new InvalidOperationException(
                $"The history of the region \"{archive.Settings.Name}\" was not restarted, because this node cannot read the records of "
                + "its erasures. Call SkipLostEvents on a node that has the region's backup directory.");
        }
    }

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

        // An earlier restore with restore-purged may have brought the aggregate back.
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
        var page = await archive.Journal.Query<Page>(range, stream.Index, cancellation).ConfigureAwait(false);
        return page.Value.Rows is [var row] ? EventRow.Parser.ParseFrom(row) : null;
    }
}
