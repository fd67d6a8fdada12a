using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Aggregates.History.Erasure;

/// <inheritdoc />
internal sealed class HistoryPurge(RegionArchive archive, PurgeFindings findings, CancellationToken cancellation) : IHistoryPurge
{
    // The expiry of the journal's first unfinished upload, once the history had all erasures; zero for none.
    private long _upload;

    public SmrClient Group => archive.Journal.Group;

    public async Task<List<ulong>> CatchUp(Dictionary<int, SmrClient> shards)
    {
        await Release(shards).ConfigureAwait(false);
        List<ulong> erased = [];
        var (reader, prefix) = (new EventReader(archive.Journal), archive.PersistenceIdOf(""));
        var range = reader.Range(Listing.Tag, AggregateErased.Tag, after: 0, until: long.MaxValue);
        range.OnlyNames = true;
        await foreach (var page in reader.Pages(range, atLeast: 0, cancellation).ConfigureAwait(false))
        {
            erased.AddRange(page.Value.Rows.Select(static row => EventRow.Parser.ParseFrom(row).PersistenceId)
                .Where(id => id.StartsWith(prefix, StringComparison.Ordinal)).Select(static id => RequestKey.SubjectOf(id)));
        }

        _upload = (await archive.State(cancellation).ConfigureAwait(false)).UploadExpiresAt;
        return erased;
    }

    public async Task TakeSnapshots(GroupPurge journal)
    {
        // The journal's own timer is suspended after a restore.
        var state = await archive.State(cancellation).ConfigureAwait(false);
        for (; state.Sweeping; state = await archive.State(cancellation).ConfigureAwait(false))
            await archive.Journal.StoreNextPart().WaitAsync(cancellation).ConfigureAwait(false);
        if (state.UploadExpiresAt > 0 && state.UploadExpiresAt <= _upload)
            findings.Remains(
                $"The journal {Group.Group} keeps the parts of a large event whose write was interrupted. They expire within 11 "
                + "minutes. Purge again afterwards.");
        await journal.TakeSnapshots(new Sweep()).ConfigureAwait(false);
    }

    /// <summary>Waits until the history has the present events, and tells the shards.</summary>
    private async Task Release(Dictionary<int, SmrClient> shards)
    {
        var ends = await archive.WaitUntilCurrent(shards, cancellation).ConfigureAwait(false);
        foreach (var (number, end) in ends)
            await RegionArchive.Release(shards[number], end, cancellation).ConfigureAwait(false);
    }
}
