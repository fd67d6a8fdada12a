using Akka.Smr.Simulation.Checkers;
using Akka.Smr.Simulation.Linearizability;
using Akka.Smr.Simulation.Liveness;
using Akka.Smr.Simulation.Nemesis;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Runs;

/// <summary>Runs one seed: faults, healing, and the final checks.</summary>
internal static class SimulationRun
{
    /// <summary>The minimum number of steps for a run to be meaningful.</summary>
    public const int MinSteps = 5_000;

    /// <summary>Runs a seed with its generated schedule.</summary>
    public static RunReport Of(ulong seed)
    {
        var scene = SimulationParameters.Of(seed);
        return CheckEffort(Of(scene, Schedule.Of(scene)));
    }

    /// <summary>Fails a run that found no violation if it did too little work to find one.</summary>
    public static RunReport CheckEffort(RunReport report)
    {
        if (report.Failure is not null)
            return report;
        if (report.Steps < MinSteps)
            return Idle($"only {report.Steps} steps were taken");
        return report.Done * 2 < report.Operations ? Idle($"only {report.Done} of {report.Operations} operations were completed") : report;

        RunReport Idle(string message) =>
            report with { Failure = new Failure("Effort", message, report.Steps, SimulationParameters.Of(report.Seed).FaultDuration) };
    }

    /// <summary>Runs a simulation with the given schedule.</summary>
    public static RunReport Of(SimulationParameters scene, IReadOnlyList<SimulatorAction> acts, StepTrace? trace = null)
    {
        var group = new SimulatedGroup(scene, acts) { Trace = trace };
        Failure? failure = null;
        try
        {
            group.RunUntil(scene.FaultDuration);
            new LivenessPhase(group).Run();
            CheckLinearizability(group);
        }
        catch (RuleViolationException broken)
        {
            failure = new Failure(broken.Rule, broken.Message, group.Steps, group.Now);
        }
        catch (Exception defect) when (defect is not OutOfMemoryException)
        {
            failure = new Failure(defect.GetType().Name, defect.ToString(), group.Steps, group.Now);
        }

        var done = group.History.Count(static operation => operation.Outcome == Outcome.Done);
        return new RunReport(scene.Seed, group.Steps, group.History.Count, done, group.Coverage, failure);
    }

    private static void CheckLinearizability(SimulatedGroup group)
    {
        foreach (var key in group.History.GroupBy(static operation => operation.Key))
        {
            // With many unknown outcomes, the search alone may run out of steps (seed 746404).
            if (LogOrder.Explains(key, operation => group.Monitor.RanAt(operation.Id)))
                continue;
            var verdict = LinearizabilityChecker.Check(key, 0UL);
            if (verdict != Verdict.Linearizable)
                throw new RuleViolationException(
                    "Linearizability",
                    $"the history of key {key.Key} is "
                    + $"{verdict}:{Environment.NewLine}{string.Join(Environment.NewLine, key.OrderBy(static operation => operation.InvokedAt))}");
        }
    }
}
