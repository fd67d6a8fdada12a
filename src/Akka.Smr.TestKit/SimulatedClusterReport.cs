namespace Akka.Smr.TestKit;

/// <summary>The combined results of all seeds of a <see cref="SimulatedCluster"/>.</summary>
/// <param name="Seeds">The number of seeds that were run.</param>
/// <param name="Answered">The number of commands and queries that were answered and verified.</param>
/// <param name="Faults">
/// The number of times that each kind of fault took effect. An injected fault that affected nothing is not counted.
/// </param>
public sealed record SimulatedClusterReport(int Seeds, long Answered, IReadOnlyDictionary<string, long> Faults)
{
    /// <summary>Returns a one-line summary for a test's output.</summary>
    public override string ToString() =>
        $"{Seeds} seeds, {Answered} answers; {string.Join(", ", Faults.Select(static fault => $"{fault.Key} {fault.Value}"))}";
}
