using System.Text.RegularExpressions;
using Akka.Smr.Product.Simulation.Checks;
using Akka.Smr.Product.Simulation.Plans;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>All storage is lost, and the servers start without <c>restore-from</c>. The founding markers must stop them.</summary>
internal static class TotalLoss
{
    public const string StartEmpty = "start-empty";
    public const string ScaleToZero = "scale-to-zero";

    public static bool IsIn(Plan plan) => plan.Actions.Any(static action => action.Name is StartEmpty or ScaleToZero);

    public static string Settings(ProductRun run, Host host) =>
        IsIn(run.Plan) && !host.IsClient && !host.IsClone ? $"akka.smr.backup.directory = \"{run.Folder.Replace('\\', '/')}\"" : "";

    /// <summary>Listed members start in another working directory.</summary>
    public static bool StartWithoutStorage(ProductRun run, SeededRandom random)
    {
        run.Faults.AwaitEnd();
        BackupAndRestore.TakeBackup(run, random);
        var fork = run.BeginFork(ForkKind.Restore, run.Backup!.CalledAt);
        run.Fleet.Wipe(run.Fleet.Primaries);
        run.Fleet.Primaries.ForEach(host => run.Fleet[host].Joins = false);
        run.Fleet.Start(run.Fleet.Primaries);
        AwaitRefusal(run);
        BackupAndRestore.Restore(run, random, fork);
        return true;
    }

    /// <summary>All servers on folders stop in order. The file that their successors name must have every acknowledged command.</summary>
    public static bool StopAll(ProductRun run, SeededRandom random)
    {
        var old = run.Fleet.Primaries;
        foreach (var hosts in random.Shuffle(old).Chunk(random.Pick([1, old.Count])))
            Orchestrator.TerminateTogether(run, random, [.. hosts]);
        var fork = run.BeginFork(ForkKind.Restore, keptBefore: run.World.Now);
        Orchestrator.Start(run, old.Count);
        var file = Regex.Match(AwaitRefusal(run), "akka.smr.group.restore-from = \"([^\"]*)\"").Groups[1].Value;
        run.Require(file.Length > 0, "total loss: no step", "The refusal names no file of the cluster.");
        run.Backup = new TakenBackup(file, SmrBackups.Verify(file), fork.KeptBefore);
        BackupAndRestore.Restore(run, random, fork);
        run.Backup = null;
        return true;
    }

    private static string AwaitRefusal(ProductRun run) => run.Admin.Call(
        "refuse an empty start",
        host => host.Smr.Client(ProbeWorkload.Group).StatusOf(new GroupMember("", run.Fleet.AddressOf(host), "")),
        static status => status.Fault?.Contains("was bootstrapped before", StringComparison.Ordinal) == true ? null : $"{status}",
        run.Fleet.Primaries).Fault!;
}
