namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>The changes that one watch delivered, from its start until its node died or its next revision was compacted.</summary>
/// <param name="who">The name of the watcher.</param>
/// <param name="prefix">The key prefix; empty for all keys.</param>
/// <param name="from">The first revision to deliver.</param>
internal sealed class WatchRecord(string who, string prefix, long from)
{
    private readonly List<Told> _told = [];

    public string Prefix => prefix;

    public long From => from;

    /// <summary>The revision of the last delivered change.</summary>
    public long Last => _told.Count > 0 ? _told[^1].Revision : from - 1;

    /// <summary>The revision at which a successor of this watch starts. The last revision may have been delivered only in part.</summary>
    public long GoesOnAt => _told.Count > 0 ? Last : from;

    public void Add(Told told) => _told.Add(told);

    /// <summary>The delivered changes of the last revision.</summary>
    public IReadOnlyList<Told> OfLast => [.. _told.AsEnumerable().Reverse().TakeWhile(told => told.Revision == Last).Reverse()];

    /// <summary>
    /// Describes the first difference between the delivered and the actual changes. Returns null if the delivered changes are a prefix of
    /// the actual ones.
    /// </summary>
    public string? Difference(IEnumerable<Told> happened)
    {
        var next = 0;
        foreach (var expected in happened.Where(told => told.Revision >= from && told.Key.StartsWith(prefix, StringComparison.Ordinal)))
        {
            if (next == _told.Count)
                return null;
            if (_told[next++] != expected)
                return $"{this} was told {_told[next - 1]}, and next was {expected}.";
        }

        return null;
    }

    public override string ToString() => $"The watch of {who} for '{prefix}' from revision {from} on";
}
