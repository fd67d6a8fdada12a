using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>Rebuilds a lost list of snapshots. In a store that cannot be enumerated, it finds only those that are in use.</summary>
internal sealed class SnapshotListBuilder(SnapshotStoreClient store, SnapshotIds ids, Action<StoreOutcome> done)
{
    private readonly List<KnownSnapshot> _found = [];

    public void Start(IReadOnlyList<SnapshotName> inUse) => store.ListIds(ids.SnapshotPrefix, listed =>
    {
        var all = (listed.Found as string[])?.Select(ids.NameOf).OfType<SnapshotName>();
        if (listed.Failure is null)
            FindAttempts(new Queue<SnapshotName>(all ?? inUse), isIncomplete: all is null);
        else
            done(listed);
    });

    private void FindAttempts(Queue<SnapshotName> names, bool isIncomplete)
    {
        if (!names.TryDequeue(out var name))
        {
            done(new StoreOutcome(new SnapshotList(_found) { IsIncomplete = isIncomplete }, 0, null));
            return;
        }

        store.LoadHighest(ids.Of(name), long.MaxValue, last =>
        {
            // The number of a corrupt record is unknown. Deleting an attempt also deletes all earlier ones.
            if (last.Found is not null || last.IsCorrupt)
                _found.Add(new KnownSnapshot(name, last.IsCorrupt ? store.Hundredths : SnapshotNumbers.AttemptOf(last.Number)));
            if (last.Failure is null || last.IsCorrupt)
                FindAttempts(names, isIncomplete);
            else
                done(last);
        });
    }
}
