using Akka.Smr.Product.Simulation.Plans;

namespace Akka.Smr.Product.Simulation.Runner;

/// <summary>Removes actions, workloads and nodes from a failing plan for as long as the same check fails.</summary>
internal static class PlanShrinker
{
    /// <summary>Returns the result of the smallest plan that was found within a number of runs.</summary>
    public static RunResult Shrink(RunResult failed, Func<Plan, RunResult> run, int maxRuns = 60)
    {
        HashSet<string> tried = [failed.Plan.ToString()];
        for (RunResult? before = null; before != failed;)
        {
            before = failed;
            foreach (var workload in failed.Plan.Workloads)
                Try(failed.Plan with { Workloads = [.. failed.Plan.Workloads.Except([workload])] });
            for (var size = (failed.Plan.Actions.Count + 1) / 2; size > 0; size /= 2)
            {
                for (var at = failed.Plan.Actions.Count - size; at >= 0; at -= size)
                    Try(failed.Plan with { Actions = [.. failed.Plan.Actions.Take(at), .. failed.Plan.Actions.Skip(at + size)] });
            }

            Try(failed.Plan with { Layout = new Layout(3) { Follows = failed.Plan.Layout.Follows } });
            Try(failed.Plan with { Layout = failed.Plan.Layout with { HasLease = false } });
            Try(failed.Plan with { Layout = failed.Plan.Layout with { HasWitness = false } });
            Try(failed.Plan with { Layout = failed.Plan.Layout with { HasZones = false, HasAutoZone = false } });
            Try(failed.Plan with { Layout = failed.Plan.Layout with { HasCommitQuorum = false } });
            Try(failed.Plan with { Layout = failed.Plan.Layout with { HasFollowerReplies = false } });
            Try(failed.Plan with { Layout = failed.Plan.Layout with { IsHeld = false } });
        }

        return failed;

        void Try(Plan plan)
        {
            if (tried.Count <= maxRuns && tried.Add(plan.ToString()) && run(plan) is var result
                && result.Failure?.Check == failed.Failure!.Check)
                failed = result;
        }
    }
}
