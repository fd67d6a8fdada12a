namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>The changes that one watch delivered, from its start until its node died or its next revision was compacted.</summary>
/// <param name="owner">The name of the watcher.</param>
/// <param name="prefix">The key prefix; empty for all keys.</param>
/// <param name="from">The first revision to deliver.</param>
internal sealed class WatchRecord(string owner, string prefix, long from)
{
    private readonly List<ObservedChange> _changes = [];

    public string Prefix => prefix;

    public long From => from;

    /// <summary>The revision of the last delivered change.</summary>
    public long Last => _changes.Count > 0 ? _changes[^1].Revision : from - 1;

    /// <summary>The revision at which a successor of this watch starts. The last revision may have been delivered only in part.</summary>
    public long ResumeRevision => _changes.Count > 0 ? Last : from;

    public void Add(ObservedChange change) => _changes.Add(change);

    /// <summary>The delivered changes of the last revision.</summary>
    public IReadOnlyList<ObservedChange> OfLast =>
        [.. _changes.AsEnumerable().Reverse().TakeWhile(change => change.Revision == Last).Reverse()];

    /// <summary>
    /// Describes the first difference between the delivered and the actual changes. Returns null if the delivered changes are a prefix of
    /// the actual ones.
    /// </summary>
    public string? Difference(IEnumerable<ObservedChange> happened)
    {
        var next = 0;
        foreach (var expected in happened.Where(
            change => change.Revision >= from && change.Key.StartsWith(prefix, StringComparison.Ordinal)))
        {
            if (next == _changes.Count)
                return null;
            if (_changes[next++] != expected)
                return $"{this} was told {_changes[next - 1]}, and next was {expected}.";
        }

        return null;
    }

    public override string ToString() => $"The watch of {owner} for '{prefix}' from revision {from} on";
}
