using Akka.Smr.Product.Simulation.Machines;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Deletes one shard's storage on all its members. The shard must not start empty. The operator then restores a backup.</summary>
internal static class WipedShard
{
    public static bool Perform(ProductRun run, SeededRandom random)
    {
        if (run.Regions.Count == 0)
            return false;
        var region = random.Pick(run.Regions);
        run.Health.AwaitPrimary();
        BackupAndRestore.TakeBackup(run, random);
        var shard = $"{region}.{random.Pick(run.Admin.PlanOf(region).Slices)}";
        var fork = run.BeginFork(ForkKind.Restore, run.Backup!.CalledAt);
        run.Fleet.Stop(run.Fleet.Primaries);
        foreach (var host in run.Fleet.Primaries)
        {
            new VolumeImage(host.Node.Disk).WriteTo(host.Node.Disk, name => name.Contains(shard, StringComparison.Ordinal));
            run.Fleet[host].IsSuspect = true;
        }

        run.Fleet.Start(run.Fleet.Primaries);
        run.Wait(7);
        var seen = run.Admin.Call("survey", run.Health.Survey).Single(group => group.Name == shard);
        run.Note($"{shard}: {string.Join(' ', seen.Verdict.Problems)}");
        run.Require(seen.Seen.Leader is null, "wiped shard serves", $"{shard} was bootstrapped again: {seen.Verdict.Summary}");
        BackupAndRestore.Restore(run, random, fork);
        return true;
    }
}
