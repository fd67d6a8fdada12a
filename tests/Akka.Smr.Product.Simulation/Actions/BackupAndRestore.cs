using Akka.Smr.Product.Simulation.Machines;
using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>A backup, and the time of the call that took it.</summary>
internal sealed record TakenBackup(string File, BackupInfo Info, TimeSpan CalledAt)
{
    /// <summary>The value of <c>restore-at</c>.</summary>
    public string At { get; init; } = "0";
}

/// <summary>The runbooks "Take backups", "All nodes are lost" and "Both sites are lost".</summary>
internal static class BackupAndRestore
{
    private static readonly PromotionOptions Confirmed = new() { OtherSiteIsStopped = true, AcceptInconsistentCut = true };

    public static bool TakeBackup(ProductRun run, SeededRandom random)
    {
        run.Hurry(0.5);
        run.Wait(random.Seconds(0, 0.4));
        run.Backup = Take(run, static (host, bytes, options) => host.Smr.Backup(bytes, options));
        return true;
    }

    /// <summary>Repeats a call that writes a backup until it succeeds, and stores the backup in a new file.</summary>
    public static TakenBackup Take(ProductRun run, Func<Host, Stream, BackupOptions, Task> write) => run.Admin.Call("back up", async host =>
    {
        using var bytes = new MemoryStream();
        var (calledAt, file) = (run.World.Now, Path.Combine(run.Folder, $"{run.World.Steps}.backup").Replace('\\', '/'));
        await write(host, bytes, new BackupOptions { RequireLeader = true }).ConfigureAwait(false);
        File.WriteAllBytes(file, bytes.ToArray());
        return new TakenBackup(file, SmrBackups.Verify(file), calledAt);
    });

    /// <summary>Restores the last backup, also for a second time, or takes one shortly before the loss.</summary>
    public static bool Restore(ProductRun run, SeededRandom random)
    {
        if (run.Backup is null || random.Chance(0.3))
        {
            Reshaping.Maybe(run, random);
            TakeBackup(run, random);
        }

        run.Wait(random.Seconds(0.5, 4));
        run.Faults.AwaitEnd();
        Restore(run, random, run.BeginFork(ForkKind.Restore, run.Backup!.CalledAt));
        return true;
    }

    public static void Restore(ProductRun run, SeededRandom random, Fork fork)
    {
        var (fleet, backup) = (run.Fleet, run.Backup!);
        foreach (var group in backup.Info.Groups)
            fork.Kept[group.Group] = (group.Index, long.MaxValue);

        var keepsClient = !run.Plan.Layout.HasStandby || run.Choose("a client outlives both sites", true, false);
        var lost = fleet.Hosts.FindAll(host => !(keepsClient && host is { IsClient: true, Site: Fleet.East }));
        fleet.Wipe(lost);
        lost.ForEach(host => (fleet[host].Joins, fleet[host].Lease) = (false, fleet.Lease));
        fork.EndedAt = run.World.Now;
        fleet.Primary = Fleet.East;
        fleet.Primaries.ForEach(host => (fleet[host].RestoreFrom, fleet[host].BootstrapsAlone) = (backup.File, true));
        fleet.Primaries.ForEach(host => fleet[host].RestoreAt = backup.At);
        fleet.Start(lost.Where(static host => host.Site == Fleet.East));
        var mayRememberPrimary = fleet.Lease.ThirdSite is not null || (keepsClient && run.Plan.Layout.HasStandby);
        var isPromoted = mayRememberPrimary && ClaimRole(run);
        run.Faults.MayInterrupt(fleet.Primaries, random, 2);
        run.Wait(2);
        if (fleet.Lease.ThirdSite is not null)
            AwaitLease(run);
        if (mayRememberPrimary && HasRestarted(fleet))
        {
            // A primary that has restarted as a whole waits for the lost standby, and its status advises a promotion.
            run.Faults.AwaitEnd();
            isPromoted |= ClaimRole(run);
        }

        foreach (var group in run.Health.AwaitPrimary().Where(group => fork.Kept.ContainsKey(group.Name)))
        {
            // A group that was restored before the site learned of another primary is forked again by the promotion.
            var leader = group.Seen.Leader!;
            var hasOrigin = leader.Origin == GroupOriginKind.Restore || (isPromoted && leader.Origin == GroupOriginKind.Recovery);
            run.Require(hasOrigin && leader.RestoredFrom == backup.Info.Id[..8], "not restored", $"{leader}");
        }

        run.Admin.Resume(random);
        fleet.Primaries.ForEach(host => (fleet[host].RestoreFrom, fleet[host].BootstrapsAlone) = ("", false));
        fleet.Start(lost.Where(static host => host.Site == Fleet.West));
        SiteRunbooks.RejoinIfAdvised(run);
        run.CompleteFork(fork);
    }

    private static bool HasRestarted(Fleet fleet) => fleet.Primaries is [{ IsRunning: false } or { Smr.Site.Role: not SiteRole.Primary }];

    /// <summary>Promotes the rebuilt site if the third site or a client remembers another primary, and then returns true.</summary>
    private static bool ClaimRole(ProductRun run)
    {
        run.Wait(5);
        var isPromoted = false;
        run.Admin.Do("promote the rebuilt site", host =>
        {
            var isPrimary = run.Fleet.Primaries.TrueForAll(static one => one.Smr.Site.Role == SiteRole.Primary);
            isPromoted |= !isPrimary;
            return isPrimary ? Task.CompletedTask : host.Smr.Site.Promote(Confirmed);
        });
        return isPromoted;
    }

    /// <summary>Promotes the rebuilt site if its status says that the third site waits for the standby, which is lost.</summary>
    private static void AwaitLease(ProductRun run)
    {
        run.Faults.AwaitEnd();
        run.Admin.Until("get the lease", () =>
        {
            var status = run.Admin.Call("site status", static host => host.Smr.Site.Status());
            var problem = status.Problems.FirstOrDefault(static one => one.Contains(SiteLease.Missing, StringComparison.Ordinal));
            if (problem?.Contains("once a majority of the standby has answered", StringComparison.Ordinal) == true)
                run.Admin.Do("promote the rebuilt site", static host => host.Smr.Site.Promote(Confirmed));
            return problem;
        });
    }
}
