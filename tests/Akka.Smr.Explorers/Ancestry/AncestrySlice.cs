namespace Akka.Smr.Explorers.Ancestry;

/// <summary>The bounds of one search.</summary>
/// <param name="Sites">A letter for each replica: e for the first primary, and w for the other site.</param>
/// <param name="Voters">The number of replicas, from the first on, that vote at the start. The others only copy.</param>
/// <param name="Entries">The number of entries that leaders write, in all epochs together.</param>
/// <param name="Forks">The number of recoveries and promotions; at most three.</param>
internal sealed record AncestrySlice(string Sites, int Voters, int Entries, int Forks)
{
    public const string East = "east";
    public const string West = "west";

    /// <summary>The number of times that a log becomes corrupt, or a replica loses events.</summary>
    public int Faults { get; init; }

    public bool Recovers { get; init; } = true;

    public bool Promotes { get; init; }

    public bool Rejoins { get; init; }

    /// <summary>False if the old majority never returns, so that only the newest epoch writes.</summary>
    public bool OldEpochsWrite { get; init; }

    /// <summary>False for the forks of level 8, which record no terms.</summary>
    public bool RecordsTerms { get; init; } = true;

    /// <summary>True if the first entry of each term has no command. Otherwise every entry has one.</summary>
    public bool ElectionsAreEmpty { get; init; }

    public IEnumerable<int> Replicas => Enumerable.Range(0, Sites.Length);

    /// <summary>Returns a log up to its last command or snapshot.</summary>
    public string CommandsOf(string log) =>
        ElectionsAreEmpty && log is [.. var before, var last] && char.IsDigit(last) && !before.EndsWith(last) ? CommandsOf(before) : log;

    public string SiteOf(int replica) => Sites[replica] == 'e' ? East : West;
}
