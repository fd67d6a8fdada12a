using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Tests.Nemesis;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Store = Akka.Smr.Coordination.Coordination;

namespace Akka.Smr.Product.Simulation.Workloads.Locks;

/// <summary>Watches the store. A watch resumes on another node, and lists the keys again after a compaction or a fork.</summary>
internal sealed class StoreWatches(ClientPool clients, params string[] prefixes)
{
    private readonly List<StoreHistory> _histories = [new(new KeyList([], 1, 0))];
    private readonly Watch[] _watches = Array.ConvertAll(prefixes, static prefix => new Watch(prefix));

    public StoreHistory? HistoryOf(long revision) => _histories.Find(history => StoreHistory.AreClose(history.Start, revision));

    public void Tick()
    {
        foreach (var watch in _watches.Where(watch => !watch.IsRunning() && (clients.IsStopped || clients.Random.Chance(0.2))))
        {
            if (clients.Run.Pick(clients.Random) is { } host)
                clients.Watch(Follow(host, watch));
        }
    }

    /// <summary>Describes the watches that have not reached a revision.</summary>
    public IEnumerable<string> Behind(long revision) =>
        from watch in _watches
        where !(watch.Record?.Last >= revision)
        select $"{watch.Record} ends at {watch.Record?.Last}, and has not received revision {revision}.";

    /// <summary>Checks every history as far as it was watched, and the last one up to a revision.</summary>
    public void Verify(long last) =>
        _histories.ForEach(history => history.Revisions.Verify(history == HistoryOf(last) ? last : history.Revisions.Complete + 1));

    private async Task Follow(Host host, Watch watch)
    {
        var (keys, starts) = (Store.Get(host.System).Keys, host.Starts);
        watch.IsRunning = () => host.Starts == starts && host.Node.State != NodeState.Down;
        try
        {
            watch.From ??= await List(keys) + 1;
            var (from, history) = (watch.From.Value, HistoryOf(watch.From.Value)!);
            var record = watch.Record = history.Revisions.StartWatch(host.Name, watch.Prefix, from);
            await foreach (var change in keys.Watch(KeyRange.Prefix(watch.Prefix), new WatchOptions { FromRevision = from }))
            {
                if (HistoryOf(change.Entry.ModRevision) != history)
                    clients.Run.Fail(Violations.Coordination, $"{record} has continued across a fork, at {change.Entry.ModRevision}.");
                history.Revisions.Add(record, ObservedChange.Of(change));
                watch.From = record.ResumeRevision;
                if (!clients.IsStopped && clients.Random.Chance(watch.Prefix.Length == 0 ? 0.01 : 0.2))
                    break;
            }
        }
        catch (RevisionCompactedException compacted)
        {
            clients.Run.Count("watch compacted");
            if (watch.From is { } from && compacted.FirstRevision <= from)
                clients.Run.Fail(Violations.Coordination, $"{watch.Record} needs {from}, and {compacted.FirstRevision} is retained.");
            watch.From = null;
        }
        catch (Exception transient) when (transient is SmrRejectedException or SmrUnknownOutcomeException)
        {
            // The next tick tries another node.
        }

        watch.IsRunning = static () => false;
    }

    private async Task<long> List(KeyStore keys)
    {
        var list = await keys.List(KeyRange.All);
        if (HistoryOf(list.Revision) is not { } history)
            _histories.Add(history = new StoreHistory(list));
        history.Revisions.Listed("", list);

        // The watch of all keys must leave no gap in the history.
        return Math.Clamp(list.Revision, history.Start, history.Revisions.Complete);
    }

    private sealed class Watch(string prefix)
    {
        public string Prefix => prefix;

        /// <summary>The next revision; null if the keys must be listed first.</summary>
        public long? From { get; set; } = 1;

        public WatchRecord? Record { get; set; }

        public Func<bool> IsRunning { get; set; } = static () => false;
    }
}
