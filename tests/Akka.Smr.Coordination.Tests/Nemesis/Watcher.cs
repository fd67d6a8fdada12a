using Akka.Smr.Coordination.Keys;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>
/// Watches keys on one node across all failures. If its next revision is compacted, it lists the current keys and resumes from there.
/// </summary>
/// <param name="coordination">The node's coordination service.</param>
/// <param name="revisions">Records the received changes.</param>
/// <param name="name">The name of the watcher.</param>
/// <param name="prefix">The key prefix; empty for all keys.</param>
internal sealed class Watcher(Coordination coordination, RevisionHistoryChecker revisions, string name, string prefix)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>The record of the current watch.</summary>
    public WatchRecord? Record { get; private set; }

    /// <param name="from">The first revision to deliver.</param>
    public async Task Run(long from)
    {
        while (true)
        {
            Record = revisions.StartWatch(name, prefix, from);
            try
            {
                await foreach (var change in coordination.Keys.Watch(KeyRange.Prefix(prefix), new WatchOptions { FromRevision = from }))
                    revisions.Add(Record, ObservedChange.Of(change));
            }
            catch (RevisionCompactedException compacted)
            {
                revisions.EndsCompacted(Record, compacted.FirstRevision);
                from = await ListKeys() + 1;
            }
        }
    }

    private async Task<long> ListKeys()
    {
        while (true)
        {
            try
            {
                var list = await coordination.Keys.List(KeyRange.Prefix(prefix));
                revisions.Listed(prefix, list);
                return list.Revision;
            }
            catch (Exception transient) when (transient is SmrRejectedException or SmrUnknownOutcomeException)
            {
                await coordination.Time.Delay(RetryDelay, CancellationToken.None);
            }
        }
    }
}
