using Akka.Smr.Simulation.Nemesis;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Specification;

/// <summary>A simulation whose only judge is the specification: it writes a trace, and the safety monitor is off.</summary>
/// <param name="Seen">The situations in the trace.</param>
/// <param name="Error">Why the run ended early, for example because a replica halted, or null.</param>
internal sealed record RecordedRun(Situations Seen, string? Error)
{
    /// <summary>
    /// Returns a seed's parameters with fewer operations and more frequent faults. Checking an event costs far more than simulating it,
    /// and replication without faults adds little.
    /// </summary>
    public static SimulationParameters Shortened(ulong seed)
    {
        var full = SimulationParameters.Of(seed);
        if (seed % 5 == 0)
            full = full.WithCommitQuorum();
        return full with { Operations = 100, FaultDuration = full.FaultDuration / 2, Announces = seed % 3 == 0 };
    }

    /// <summary>Runs a simulation without its liveness phase, and writes its trace into a folder.</summary>
    public static RecordedRun Of(SimulationParameters parameters, string folder)
    {
        using var file = File.Create(Path.Combine(folder, $"seed-{parameters.Seed}.ndjson"));
        var trace = new TraceWriter(file);
        var recorder = new EventRecorder(trace);
        string? error = null;
        try
        {
            var group = new SimulatedGroup(parameters, Schedule.Of(parameters), recorder) { IsMonitored = false };
            group.RunUntil(parameters.FaultDuration);
            if (parameters.Lease is null)
                DeposedLeaderPhase.Run(group);
        }
        catch (Exception defect) when (defect is not OutOfMemoryException)
        {
            // The events so far may show the cause.
            error = $"Seed {parameters.Seed} ended early. {defect.Message}\n{defect.StackTrace}";
        }

        trace.Complete();
        return new RecordedRun(recorder.Seen, error);
    }
}
