namespace Akka.Smr.Mutants;

/// <summary>The results for one mutant, by suite.</summary>
public sealed class Verdict
{
    private readonly Dictionary<Suite, Outcome> _bySuite = [];

    /// <summary>The result of a suite, or null if the suite was not run.</summary>
    public Outcome? this[Suite suite]
    {
        get => _bySuite.GetValueOrDefault(suite);
        set => _bySuite[suite] = value ?? throw new ArgumentNullException(nameof(value));
    }

    /// <summary>True if any test failed.</summary>
    public bool IsKilled => _bySuite.Values.Any(static outcome => outcome.Failed.Count > 0);

    /// <summary>Returns true if the given test failed.</summary>
    public bool IsKilledBy(Killer killer) => this[killer.Suite] is { } outcome
        && outcome.Failed.Any(failure => killer.Suite == Suite.Product || failure.Test.Contains(killer.Test, StringComparison.Ordinal));

    /// <summary>Returns the table cell for a suite: the first failed test, and the number of other failed tests.</summary>
    public string Cell(Suite suite) => this[suite] switch
    {
        null => "",
        { Trouble.Length: > 0 } inconclusive => $"({inconclusive.Trouble})",
        { Failed: [] } => "-",
        { Failed: [var only] } => only.ToString(),
        { Failed: var all } => $"{all[0]}, and {all.Count - 1} more",
    };
}
