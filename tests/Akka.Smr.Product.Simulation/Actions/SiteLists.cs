using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Changes the nodes of a site. Each node keeps its lists until it restarts, so the lists differ for a while.</summary>
internal static class SiteLists
{
    /// <summary>Grows the standby from one server to three, shrinks it to one, or replaces a server.</summary>
    public static bool ResizeStandby(ProductRun run, SeededRandom random)
    {
        var (fleet, servers) = (run.Fleet, random.Shuffle(run.Fleet.Standbys));
        var kept = servers.Find(host => !fleet[host].IsWitness);
        var (added, removed) = servers.Count == 1 ? (2, 0) : random.Pick([(1, 1), (0, servers.Count - 1)]);

        // Without a majority of the old list, the change needs a third site that already knows the primary.
        if (removed > 1 && fleet.Lease.ThirdSite is not null)
        {
            run.Health.Settle();
            run.Wait(fleet.Lease.Seconds);
        }

        foreach (var host in servers.Where(host => host != kept).Take(removed))
        {
            fleet.Stop(host);
            fleet.Hosts.Remove(host);
        }

        Deploy(run, random, except: AddToStandby(run, added));
        run.Health.Settle();
        return true;
    }

    /// <summary>Grows the standby without telling the primary. A partition then leaves the one listed node with the primary.</summary>
    public static bool PromoteGrownStandby(ProductRun run, SeededRandom random)
    {
        var (fleet, listed, client) = (run.Fleet, run.Fleet.Standbys, run.Fleet.Client);
        if (listed.Count > 1)
            return false;
        run.Health.Settle();
        fleet.Start(fleet.Hosts.Except(AddToStandby(run, 2)).Where(host => host.Site == fleet.Standby));
        foreach (var server in fleet.Standbys)
            run.Admin.Call("the standby has grown", static host => host.Smr.Site.Status(), Problem, [server]);
        run.Health.Settle();
        LeaseRunbooks.Promote(run, random, listed);
        fleet.Start(client);
        return true;

        string? Problem(SiteStatus status) => status.Groups.FirstOrDefault(group => group.Group == Checks.ProbeWorkload.Group) is var probe
            && probe?.Replicas.Count == fleet.Standbys.Count ? null : $"The probe is {probe}.";
    }

    /// <summary>With two sites, restarts the nodes with the current lists: either site first, or in any order.</summary>
    public static void Deploy(ProductRun run, SeededRandom random, params IEnumerable<Host> except)
    {
        if (!run.Plan.Layout.HasStandby)
            return;
        var last = random.Pick([run.Fleet.Primary, run.Fleet.Standby, null]);
        Rollouts.Roll(run, random, random.Shuffle(run.Hosts.Except(except)).OrderBy(host => host.Site == last), static _ => { });
    }

    private static List<Host> AddToStandby(ProductRun run, int count)
    {
        var added = Enumerable.Range(0, count).Select(_ => run.Fleet.AddServer(run.Fleet.Standby)).ToList();
        run.Fleet.Start(added);
        return added;
    }
}
