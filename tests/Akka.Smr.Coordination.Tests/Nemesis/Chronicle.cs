using Akka.Smr.Coordination.Keys;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>
/// The history of all keys by revision, reconstructed from the watches that cover every key. Also records the results of all clients, to
/// check them against that history. Thread-safe.
/// </summary>
internal sealed class Chronicle
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<long, IReadOnlyList<Told>> _revisions = [];
    private readonly List<WatchRecord> _watches = [];
    private readonly List<(long Revision, string Key, string Text)> _written = [];
    private readonly List<(string Prefix, KeyList List)> _lists = [];
    private readonly List<string> _contradictions = [];

    /// <summary>All revisions up to this one are known. The first change to a store creates revision 2.</summary>
    public long Complete { get; private set; } = 1;

    /// <summary>The number of watches that ended because their next revision was compacted.</summary>
    public int Compacted { get; private set; }

    public WatchRecord Begin(string who, string prefix, long from)
    {
        var watch = new WatchRecord(who, prefix, from);
        lock (_lock)
            _watches.Add(watch);
        return watch;
    }

    /// <summary>Records a change that a watch received.</summary>
    public void Add(WatchRecord watch, Told told)
    {
        lock (_lock)
        {
            // A revision is complete once a change of a later revision arrives.
            if (watch.Prefix.Length == 0 && watch.Last >= watch.From && told.Revision > watch.Last)
                Finish(watch.Last, watch.OfLast);
            watch.Add(told);
        }
    }

    /// <summary>Records that a watch ended because its next revision was compacted.</summary>
    public void EndsCompacted(WatchRecord watch, long firstLeft)
    {
        lock (_lock)
        {
            Compacted++;
            if (firstLeft <= watch.Last + 1)
                _contradictions.Add($"{watch} has ended at revision {watch.Last} since it is compacted, but the first that is left is {firstLeft}.");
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
    public void Judge(long end)
    {
        lock (_lock)
        {
            Assert.Empty(_contradictions);
            Assert.True(Complete >= end - 1, $"Nobody was told of revision {Complete + 1}, and the last one is {end}.");
            var happened = _revisions.TakeWhile(revision => revision.Key < end).SelectMany(revision => revision.Value).ToList();
            Assert.Empty(_watches.Select(watch => watch.Difference(happened)).OfType<string>());
            foreach (var (revision, key, text) in _written.Where(one => one.Revision < end))
                Assert.True(_revisions[revision].Any(told => told.Key == key && told.Text == text), $"{key} was said to be {text} from revision {revision} on, and no watch knows of it.");
            JudgeLists(happened);
        }
    }

    /// <summary>
    /// Replays all changes. Each must follow from the previous state of its key, and each listing must equal the replayed state.
    /// </summary>
    private void JudgeLists(List<Told> happened)
    {
        var keys = new SortedDictionary<string, Told>(StringComparer.Ordinal);
        var next = 0;
        foreach (var (prefix, list) in _lists.OrderBy(one => one.List.Revision))
        {
            for (; next < happened.Count && happened[next].Revision <= list.Revision; next++)
                Follow(keys, happened[next]);
            Assert.Equal(keys.Values.Where(key => key.Key.StartsWith(prefix, StringComparison.Ordinal)), list.Entries.Select(Told.Of));
        }

        for (; next < happened.Count; next++)
            Follow(keys, happened[next]);
    }

    private static void Follow(SortedDictionary<string, Told> keys, Told told)
    {
        var before = keys.GetValueOrDefault(told.Key);
        if (told.Text is null)
        {
            Assert.True(keys.Remove(told.Key), $"{told} deletes what was not there.");
            return;
        }

        Assert.True(
            told.Version == (before?.Version ?? 0) + 1 && told.CreateRevision == (before?.CreateRevision ?? told.Revision),
            $"{told} does not follow on {before?.ToString() ?? "nothing"}.");
        keys[told.Key] = told;
    }

    private void Finish(long revision, IReadOnlyList<Told> changes)
    {
        if (!_revisions.TryAdd(revision, changes) && !_revisions[revision].SequenceEqual(changes))
            _contradictions.Add($"Of revision {revision} one was told {string.Join(", ", _revisions[revision])}, and another {string.Join(", ", changes)}.");
        while (_revisions.ContainsKey(Complete + 1))
            Complete++;
    }
}
