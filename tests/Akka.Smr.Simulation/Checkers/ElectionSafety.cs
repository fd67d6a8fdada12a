namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks that at most one leader is elected in a term (§3.2, figure 3.2). A restarted process counts as a different leader.
/// </summary>
internal sealed class ElectionSafety
{
    private readonly Dictionary<long, (int Disk, long Life)> _leaders = [];

    /// <summary>The highest term that has had a leader.</summary>
    public long LastTerm { get; private set; }

    /// <summary>Returns the disk number of a term's leader, or -1 if the term had none.</summary>
    public int LeaderOf(long term) => _leaders.TryGetValue(term, out var leader) ? leader.Disk : -1;

    /// <summary>A process has become the leader of a term.</summary>
    public void Elected(long term, int disk, long incarnation)
    {
        if (!_leaders.TryAdd(term, (disk, incarnation)))
            throw new RuleViolationException(
                nameof(ElectionSafety), $"term {term} has two leaders: disk {_leaders[term].Disk} and disk {disk}");
        LastTerm = Math.Max(LastTerm, term);
    }
}
