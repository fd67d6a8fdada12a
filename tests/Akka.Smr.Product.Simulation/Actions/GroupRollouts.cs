using Akka.Smr.Product.Simulation.Checks;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>
/// Releases that add or remove a group or region. The update goes on only when the servers are ready, and backups and the archive must
/// work after each server.
/// </summary>
internal static class GroupRollouts
{
    public static bool AddGroup(ProductRun run, SeededRandom random) => Add(run, random, isRegion: false);

    public static bool AddRegion(ProductRun run, SeededRandom random) => Add(run, random, isRegion: true);

    /// <summary>Removes the part that was added last. A rollback must then find all its data.</summary>
    public static bool Remove(ProductRun run, SeededRandom random)
    {
        if (!run.Workloads.Values.OfType<AddedWorkload>().Any())
            Add(run, random, isRegion: random.Chance(0.5));
        var added = run.Workloads.Values.OfType<AddedWorkload>().Last();
        run.Health.Settle();
        run.Health.AwaitService(run.Fleet.Client);
        Roll(run, random, added, isRemoval: true, firstSite: run.Fleet.Standby);
        Roll(run, random, added, isRemoval: false, firstSite: run.Primary);
        added.Verify();
        return true;
    }

    private static bool Add(ProductRun run, SeededRandom random, bool isRegion)
    {
        var added = new AddedWorkload(run, new Part($"added{run.Workloads.Count}", isRegion));
        run.Workloads[added.Part.Name] = added;

        // An earlier runbook may have left the setting on any server.
        run.Fleet.Primaries.ForEach(host => run.Fleet[host].Joins |= random.Chance(0.4));
        Roll(run, random, added, isRemoval: false, firstSite: run.Fleet.Standby);
        run.Health.AwaitService(run.Fleet.Client);
        return true;
    }

    private static void Roll(ProductRun run, SeededRandom random, AddedWorkload added, bool isRemoval, string firstSite)
    {
        foreach (var host in random.Shuffle(run.Hosts).OrderBy(host => host.Site != firstSite))
        {
            if (random.Chance(0.7))
                run.Fleet.ShutDown(host);
            _ = isRemoval ? added.Without.Add(host) : added.Without.Remove(host);
            run.Fleet.Start(host);
            if (host.IsClient)
                continue;
            run.Health.AwaitPrimary();
            foreach (var server in run.Fleet.Servers(host.Site).Except(added.Without))
                run.Admin.Until("become ready", () => WhyNotReady(run, added, server));
            if (host.Site == run.Primary)
                CheckBackups(run, random, added);
        }

        // The release decides which backups it can restore.
        run.Backup = null;
        run.Health.Settle();
    }

    private static string? WhyNotReady(ProductRun run, AddedWorkload added, Host server)
    {
        var (name, isRegion) = added.Part;
        if (run.Admin.Try(server, host => host.Smr.Rollout.FindExemption(name, isRegion, CancellationToken.None), out var exemption) is null
            && exemption is not null)
            return null;
        return server.Site == run.Primary
            ? run.Admin.Try(server, added.Probe, out var serves) ?? (serves ? null : $"{name} does not serve on {server}.")
            : run.Admin.Try(server, host => host.Smr.Status(isRegion ? $"{name}.0" : name), out var status)
                ?? (status.IsHealthy ? null : $"{name} does not follow on {server}.");
    }

    private static void CheckBackups(ProductRun run, SeededRandom random, AddedWorkload added)
    {
        var serves = !run.Fleet.Primaries.Exists(added.Without.Contains);
        if (serves)
            run.Health.AwaitService(run.Admin.Any());
        BackupAndRestore.TakeBackup(run, random);
        var saved = run.Backup!.Info.Groups.Select(static group => group.Region ?? group.Group);
        var missing = (serves ? run.Parts.Append(added.Part) : run.Parts).Select(static part => part.Name).Except(saved).ToList();
        run.Require(missing.Count == 0, "backup during a deployment", $"It lacks {string.Join(", ", missing)}.");
        RestoreToTime.AwaitSegment(run);
    }
}
