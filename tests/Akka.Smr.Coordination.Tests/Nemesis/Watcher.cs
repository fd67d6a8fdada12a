using Akka.Smr.Coordination.Keys;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>
/// Watches keys on one node across all failures. If its next revision is compacted, it lists the current keys and resumes from there.
/// </summary>
/// <param name="coordination">The node's coordination service.</param>
/// <param name="chronicle">Records the received changes.</param>
/// <param name="who">The name of the watcher.</param>
/// <param name="prefix">The key prefix; empty for all keys.</param>
internal sealed class Watcher(Coordination coordination, Chronicle chronicle, string who, string prefix)
{
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(200);

    /// <summary>The record of the current watch.</summary>
    public WatchRecord? Record { get; private set; }

    /// <param name="from">The first revision to deliver.</param>
    public async Task Run(long from)
    {
        while (true)
        {
            Record = chronicle.Begin(who, prefix, from);
            try
            {
                await foreach (var change in coordination.Keys.Watch(KeyRange.Prefix(prefix), new WatchOptions { FromRevision = from }))
                    chronicle.Add(Record, Told.Of(change));
            }
            catch (RevisionCompactedException compacted)
            {
                chronicle.EndsCompacted(Record, compacted.FirstRevision);
                from = await Look() + 1;
            }
        }
    }

    private async Task<long> Look()
    {
        while (true)
        {
            try
            {
                var list = await coordination.Keys.List(KeyRange.Prefix(prefix));
                chronicle.Listed(prefix, list);
                return list.Revision;
            }
            catch (Exception passing) when (passing is SmrRejectedException or SmrUnknownOutcomeException)
            {
                await coordination.Time.Delay(Rest, CancellationToken.None);
            }
        }
    }
}
