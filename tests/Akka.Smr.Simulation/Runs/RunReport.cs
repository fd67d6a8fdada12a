using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Runs;

/// <summary>Why a run failed.</summary>
/// <param name="Rule">The name of the violated rule.</param>
/// <param name="Message">A description of the violation.</param>
/// <param name="Steps">The number of steps before the failure.</param>
/// <param name="At">The simulated time of the failure.</param>
internal sealed record Failure(string Rule, string Message, long Steps, long At)
{
    /// <inheritdoc />
    public override string ToString() => $"{Message} (at {At / SimulationParameters.Ms} ms, after {Steps} steps)";
}

/// <summary>The result of one seed.</summary>
internal sealed record RunReport(ulong Seed, long Steps, int Operations, int Done, Coverage Coverage, Failure? Failure);
