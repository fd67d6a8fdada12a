using Akka.Smr.Product.Simulation.Actions;
using Akka.Smr.Product.Simulation.Checks;
using Akka.Smr.Product.Simulation.Plans;

namespace Akka.Smr.Product.Simulation.Runner;

/// <summary>Runs a plan from the bootstrap to the final checks.</summary>
internal static class PlanRunner
{
    /// <summary>Runs a plan on a thread of its own.</summary>
    public static RunResult Run(Plan plan, Action<string>? log = null, string? traceFile = null) =>
        SimulatedWorld.Run(() => RunOnThisThread(plan, log, traceFile));

    public static RunResult RunOnThisThread(Plan plan, Action<string>? log = null, string? traceFile = null)
    {
        var folder = Path.Combine(Path.GetTempPath(), $"akka-smr-simulation-{Guid.NewGuid():n}");
        var world = new SimulatedWorld(plan.Seed, traceFile is not null)
        {
            MaxStepsPerInstant = 500_000,
            LostEffectAnswers = SimulatedWorld.UsualLostAnswers,
        };
        var run = new ProductRun(plan, world, folder, log);
        Directory.CreateDirectory(folder);
        try
        {
            Play(run);
        }
        catch (Exception thrown)
        {
            run.Fail(thrown.GetBaseException().GetType().Name, thrown.GetBaseException().ToString());
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        if (traceFile is not null)
            File.WriteAllLines(traceFile, run.World.Trace.Lines);
        (run.Result.TraceHash, run.Result.Steps, run.Result.VirtualTime) = (run.World.Trace.Hash, run.World.Steps, run.World.Now);
        return run.Result;
    }

    private static void Play(ProductRun run)
    {
        var isLast = run.Plan.Actions.ToLookup(static action => ActionCatalog.Find(action.Name).Class == ActionClass.Destruction);
        run.Fleet.Build();
        run.Health.Settle();
        run.Health.AwaitService(run.Fleet.Client);
        run.StartClients();
        foreach (var action in isLast[false])
            Perform(run, action);

        run.Note("== final checks");
        run.Wait(1);
        LeaseRunbooks.CompleteDeployment(run);
        run.Health.Settle();
        run.IsIdle = true;
        foreach (var host in run.Fleet.Primaries.Append(run.Fleet.Client))
            run.Health.AwaitService(host);
        SliceCheck.Verify(run);
        run.Health.AwaitStandby(allowsProblems: false);
        DigestCheck.Verify(run);
        foreach (var workload in run.Workloads.Values)
            workload.Verify();

        // Any earlier, these restarts could hide a replica or reader that is stuck.
        HoldRelease.Complete(run);
        LevelCheck.AwaitNewest(run);

        run.IsDestroyed = true;
        foreach (var action in isLast[true].Take(1))
            Perform(run, action);
    }

    private static void Perform(ProductRun run, PlannedAction action)
    {
        var (kind, random) = (ActionCatalog.Find(action.Name), new SeededRandom(action.Number, action.Name));
        if (!kind.Fits(run.Plan.Layout))
            return;
        run.Wait(random.Seconds(0, random.Pick([0.1, 2])));
        run.Note($"== {action}");
        if (random.Chance(0.4))
            run.Hurry(0.8);

        // A request is in flight for only milliseconds, so some actions start during a write.
        if (random.Chance(0.5))
            run.Wait(0.5, () => run.Fleet.Hosts.Exists(static host => host.Node.Disk.IsWriting));
        var overlap = run.BeginOverlap(action.Name);
        if (run.Fleet.Primaries.Count < kind.MinServers || !kind.Perform(run, random))
            return;
        run.Count($"action {action.Name}");
        if (kind.Class == ActionClass.Runbook)
            overlap();
        else if (kind.Class is ActionClass.Change or ActionClass.Upgrade)
            run.After(0.5, overlap);
    }
}
