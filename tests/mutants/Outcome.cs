namespace Akka.Smr.Mutants;

/// <summary>A test that failed with the mutant.</summary>
/// <param name="Test">The test's name.</param>
/// <param name="Reason">The checker that reported the violation, or empty.</param>
public sealed record Failure(string Test, string Reason)
{
    /// <inheritdoc />
    public override string ToString() => Reason.Length == 0 ? Test : $"{Test}: {Reason}";
}

/// <summary>The result of running one suite against one mutant.</summary>
/// <param name="Failed">The failed tests, sorted by name.</param>
/// <param name="Trouble">
/// The reason why the run is inconclusive, such as a timeout or a mutant that does not build. Empty for a conclusive run.
/// </param>
public sealed record Outcome(IReadOnlyList<Failure> Failed, string Trouble = "")
{
    /// <summary>Creates an inconclusive result, with no failed tests.</summary>
    public static Outcome Nothing(string trouble) => new([], trouble);
}
