using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Model;

namespace Akka.Smr.Persistence.Transfer.Plugin;

/// <summary>
/// An import from any plugin. Such a source has no order across persistence ids, so each pass visits every id. The target's content is the
/// only record of the progress.
/// </summary>
internal sealed class PluginImport(JournalClient client, JournalImportSource source) : TransferRunner(client, isImport: true)
{
    private const int ParallelIds = 8;

    protected override async Task<JournalTransferProgress> Transfer(
        bool finishes, Action<JournalTransferProgress> report, CancellationToken cancellation)
    {
        var reader = new PluginReader(Client.System, source, cancellation);
        var target = new JournalEnd(Client, isTarget: true, dropsManifests: true, cancellation)
        {
            SourceFilter = ReplayFilterSettings.Of(Client.System, source.JournalPluginId),
        };
        var tally = new ImportTally(await target.BeginWithNewOffsets().ConfigureAwait(false), report);
        var copier = new StreamCopier(reader, new PluginEncoder(Client, source), target, tally, source.MayLackEvents);
        await Pass(JournalTransferStep.CopyingEvents).ConfigureAwait(false);
        if (!await target.HighestNumbers().AnyAsync(cancellation).ConfigureAwait(false)
            && !await target.SnapshotKeys().AnyAsync(cancellation).ConfigureAwait(false))
        {
            throw new JournalTransferException(
                $"The import has found no data. Check the database of {source.JournalPluginId}, the read journal and UnlistedIds.");
        }

        if (finishes)
        {
            // A correction is verified too. The last pass finds writes to the ids that the comparison had already visited.
            if (await Pass(JournalTransferStep.VerifyingEvents).ConfigureAwait(false) is not null
                && await Pass(JournalTransferStep.VerifyingEvents).ConfigureAwait(false) is { } differing)
            {
                throw new JournalTransferException(
                    $"\"{differing}\" differs from its source after it was copied again. Stop all writers of the source and any other "
                    + "import, check that its objects are serialized to the same bytes each time, and call Finish again.");
            }

            await Pass(JournalTransferStep.CopyingHighestNumbers).ConfigureAwait(false);
            await target.Complete(tally.Progress.LastOffset).ConfigureAwait(false);
        }

        tally.Begin(JournalTransferStep.Done);
        return tally.Progress;

        // Returns an id whose copy it has changed; null if there is none.
        async Task<string?> Pass(JournalTransferStep step)
        {
            tally.Begin(step);
            var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelIds, CancellationToken = cancellation };
            await Parallel.ForEachAsync(
                await Ids(reader, target).ConfigureAwait(false), options,
                (id, _) => new ValueTask(copier.Copy(id.Key, mustExist: id.Value, step))).ConfigureAwait(false);
            return step == JournalTransferStep.CopyingHighestNumbers && tally.ChangedId is { } changed
                ? throw StreamCopier.SourceChanged(changed)
                : tally.ChangedId;
        }
    }

    /// <summary>Returns the ids, with true for those that the source's journal must know. An id that was copied stays included.</summary>
    private async Task<Dictionary<string, bool>> Ids(PluginReader reader, JournalEnd target)
    {
        var ids = (await reader.ListedIds().ConfigureAwait(false)).ToDictionary(static id => id, static _ => true);
        foreach (var id in source.UnlistedIds)
            ids[id] = false;
        await foreach (var key in target.HighestNumbers().SelectMany(static page => page).ConfigureAwait(false))
            ids.TryAdd(key.PersistenceId, false);
        await foreach (var key in target.SnapshotKeys().SelectMany(static page => page).ConfigureAwait(false))
            ids.TryAdd(key.PersistenceId, false);
        return ids;
    }
}
