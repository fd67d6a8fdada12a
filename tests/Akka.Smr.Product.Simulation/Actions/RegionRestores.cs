using Akka.Smr.Aggregates;
using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.Product.Simulation.Workloads.Money;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>
/// Backs up the regions of the workload <c>money</c> one after the other, and restores them from those files. If their resume is refused,
/// the operator restores a backup of the cluster. Otherwise the workload's oracle expects all money.
/// </summary>
internal static class RegionRestores
{
    public const string Name = "restore-regions";

    public static bool Perform(ProductRun run, SeededRandom random)
    {
        run.Health.Settle();
        if (run.Workloads.GetValueOrDefault(MoneyWorkload.Name) is not MoneyWorkload money)
            return false;

        // Below the newest level, a region does not record its calls.
        run.Wait(2, () => money.Level.IsNewest);
        if (!money.Level.IsNewest)
            return false;
        BackupAndRestore.TakeBackup(run, random);
        var backups = random.Shuffle(money.Parts).ConvertAll(part => (Region: part.Name, Backup: BackUp(run, random, part.Name)));

        // A region's file also has the regions that it has called.
        var last = backups[^1].Backup;
        var hasOneFile = random.Chance(0.4) && backups.TrueForAll(one => last.Info.Groups.Any(group => group.Region == one.Region));
        if (hasOneFile)
            backups = backups.ConvertAll(one => (one.Region, last));

        var fork = run.BeginFork(ForkKind.Restore, run.Backup!.CalledAt);
        var wipedAt = run.World.Now;
        Start(run, backups);
        var refusal = backups.Select(one => TryResume(run, one.Region)).FirstOrDefault(static reason => reason is not null);
        run.Fleet.Primaries.ForEach(host => run.Fleet[host].RegionFiles = []);
        if (refusal is not null)
        {
            run.Require(!hasOneFile, "regions of one file are refused", refusal);
            run.Count("regions from separate files: refused");
            BackupAndRestore.Restore(run, random, fork);
            return true;
        }

        run.Count(hasOneFile ? "regions from one region's file: resumed" : "regions from separate files: resumed");
        fork.EndedAt = wipedAt;
        fork.HasSeveralCuts = !hasOneFile;
        foreach (var group in run.Backup.Info.Groups.Where(group => !backups.Exists(one => one.Region == group.Region)))
            fork.Kept[group.Group] = (group.Index, long.MaxValue);
        run.Admin.Resume(random);
        run.Fleet.Primaries.ForEach(host => run.Fleet[host].RestoreFrom = "");
        run.CompleteFork(fork);
        return true;
    }

    private static TakenBackup BackUp(ProductRun run, SeededRandom random, string region)
    {
        run.Hurry(0.5);
        run.Wait(random.Seconds(0, 2));
        return BackupAndRestore.Take(run, (host, bytes, options) => host.Smr.Region(region).Backup(bytes, options));
    }

    /// <summary>Restores the regions from their files, and everything else from the backup of the cluster.</summary>
    private static void Start(ProductRun run, List<(string Region, TakenBackup Backup)> backups)
    {
        var servers = run.Fleet.Primaries;
        run.Fleet.Wipe(servers);
        foreach (var installed in servers.Select(host => run.Fleet[host]))
        {
            installed.Joins = false;
            installed.RestoreFrom = run.Backup!.File;
            installed.RestoreAt = run.Backup.At;
            installed.RegionFiles = [.. backups.Select(static one => (one.Region, one.Backup.File))];
        }

        run.Fleet.Start(servers);
        run.Health.AwaitPrimary();
    }

    /// <summary>Returns null if the region has resumed, or the refusal that advises a restore from one backup.</summary>
    private static string? TryResume(ProductRun run, string region)
    {
        var result = run.Admin.Call(
            "resume a region",
            host => host.Smr.Region(region).ResumeAfterRestore(),
            static one => one.IsDone || one.Detail?.Contains("same backup", StringComparison.Ordinal) == true ? null : $"{one}");
        return result.IsDone ? null : result.Detail;
    }
}
