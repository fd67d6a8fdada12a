using Akka.Smr.Coordination.Keys;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>
/// The history of all keys by revision, reconstructed from the watches that cover every key. Also records the results of all clients, to
/// check them against that history. Thread-safe.
/// </summary>
/// <param name="start">All keys at the revision after which the history begins; null for a new store.</param>
internal sealed class RevisionHistoryChecker(KeyList? start = null)
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<long, IReadOnlyList<ObservedChange>> _revisions = [];
    private readonly List<WatchRecord> _watches = [];
    private readonly List<(long Revision, string Key, string Text)> _written = [];
    private readonly List<(string Prefix, KeyList List)> _lists = [];
    private readonly List<string> _contradictions = [];

    /// <summary>All revisions up to this one are known. The first change to a store creates revision 2.</summary>
    public long Complete { get; private set; } = start?.Revision ?? 1;

    public WatchRecord StartWatch(string owner, string prefix, long from)
    {
        var watch = new WatchRecord(owner, prefix, from);
        lock (_lock)
            _watches.Add(watch);
        return watch;
    }

    /// <summary>Records a change that a watch received.</summary>
    public void Add(WatchRecord watch, ObservedChange change)
    {
        lock (_lock)
        {
            // A revision is complete once a change of a later revision arrives.
            if (watch.Prefix.Length == 0 && watch.Last >= watch.From && change.Revision > watch.Last)
                Finish(watch.Last, watch.OfLast);
            watch.Add(change);
        }
    }

    /// <summary>Records that a watch ended because its next revision was compacted.</summary>
    public void EndsCompacted(WatchRecord watch, long firstLeft)
    {
        lock (_lock)
        {
            if (firstLeft <= watch.Last + 1)
                _contradictions.Add(
                    $"{watch} has ended at revision {watch.Last} since it is compacted, but the first that is left is {firstLeft}.");
        }
    }

    /// <summary>Records an acknowledged transaction with its revision and the values that it wrote.</summary>
    public void Wrote(long revision, IEnumerable<(string Key, string Text)> written)
    {
        lock (_lock)
            _written.AddRange(written.Select(one => (revision, one.Key, one.Text)));
    }

    /// <summary>Records the result of listing all keys with a prefix.</summary>
    public void Listed(string prefix, KeyList list)
    {
        lock (_lock)
            _lists.Add((prefix, list));
    }

    /// <summary>Verifies all results for revisions before <paramref name="end"/>, which every active watch must have seen.</summary>
    public void Verify(long end)
    {
        lock (_lock)
        {
            Assert.Empty(_contradictions);
            Assert.True(Complete >= end - 1, $"Nobody was told of revision {Complete + 1}, and the last one is {end}.");
            var happened = _revisions.TakeWhile(revision => revision.Key < end).SelectMany(revision => revision.Value).ToList();
            Assert.Empty(_watches.Select(watch => watch.Difference(happened)).OfType<string>());
            foreach (var (revision, key, text) in _written.Where(one => one.Revision < end && !(one.Revision <= start?.Revision)))
                Assert.True(
                    _revisions[revision].Any(change => change.Key == key && change.Text == text),
                    $"{key} was said to be {text} from revision {revision} on, and no watch knows of it.");
            VerifyLists(happened, end);
        }
    }

    /// <summary>
    /// Replays all changes. Each must follow from the previous state of its key, and each listing must equal the replayed state.
    /// </summary>
    private void VerifyLists(List<ObservedChange> happened, long end)
    {
        var keys = new SortedDictionary<string, ObservedChange>(StringComparer.Ordinal);
        foreach (var entry in start?.Entries ?? [])
            keys.Add(entry.Key, ObservedChange.Of(entry));
        var next = 0;
        var covered = _lists.Where(one => one.List.Revision < end && !(one.List.Revision < start?.Revision));
        foreach (var (prefix, list) in covered.OrderBy(one => one.List.Revision))
        {
            for (; next < happened.Count && happened[next].Revision <= list.Revision; next++)
                Apply(keys, happened[next]);
            Assert.Equal(
                keys.Values.Where(key => key.Key.StartsWith(prefix, StringComparison.Ordinal)), list.Entries.Select(ObservedChange.Of));
        }

        for (; next < happened.Count; next++)
            Apply(keys, happened[next]);
    }

    private static void Apply(SortedDictionary<string, ObservedChange> keys, ObservedChange change)
    {
        var before = keys.GetValueOrDefault(change.Key);
        if (change.Text is null)
        {
            Assert.True(keys.Remove(change.Key), $"{change} deletes what was not there.");
            return;
        }

        Assert.True(
            change.Version == (before?.Version ?? 0) + 1 && change.CreateRevision == (before?.CreateRevision ?? change.Revision),
            $"{change} does not follow on {before?.ToString() ?? "nothing"}.");
        keys[change.Key] = change;
    }

    private void Finish(long revision, IReadOnlyList<ObservedChange> changes)
    {
        if (!_revisions.TryAdd(revision, changes) && !_revisions[revision].SequenceEqual(changes))
            _contradictions.Add(
                $"Of revision {revision} one was told {string.Join(", ", _revisions[revision])}, and another "
                + $"{string.Join(", ", changes)}.");
        while (_revisions.ContainsKey(Complete + 1))
            Complete++;
    }
}
