using Akka.Smr.Product.Simulation.Machines;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Changes the site lease, and promotes the standby of a primary that is only cut off.</summary>
internal static class LeaseRunbooks
{
    /// <summary>Deploys other terms to one site, to some nodes or to all. The rest follows when a check needs it.</summary>
    public static bool Change(ProductRun run, SeededRandom random)
    {
        var fleet = run.Fleet;
        fleet.Lease = new LeaseChoice(random.Pick([null, null, "t1", "t2", "t2"]), random.Pick([4, 7]));
        if (fleet.Lease.ThirdSite is { } third && fleet.Machines.All(host => host.Name != third))
            fleet.Start(fleet.Add(third, Fleet.Third));
        var some = random.Shuffle(fleet.Hosts)[random.Next(3)..];
        var hosts = random.Pick([fleet.Primaries, fleet.Primaries, fleet.Standbys, some, some]);
        Rollouts.Roll(run, random, hosts, host => fleet[host].Lease = fleet.Lease);
        run.Wait(random.Seconds(0, 5));
        return true;
    }

    /// <summary>Restarts the nodes that have earlier lease settings. Returns false if there are none.</summary>
    public static bool CompleteDeployment(ProductRun run)
    {
        var outdated = run.Fleet.Hosts.FindAll(host => run.Fleet[host].Lease != run.Fleet.Lease);
        outdated.ForEach(host => run.Fleet[host].Lease = run.Fleet.Lease);
        run.Fleet.Start(outdated);
        return outdated.Count > 0;
    }

    /// <summary>Promotes without the confirmation. That may be refused, but if it succeeds, the old primary must have stopped.</summary>
    public static bool Promote(ProductRun run, SeededRandom random)
    {
        run.Health.Settle();
        if (random.Chance(0.5))
            Change(run, random);
        Promote(run, random, run.Fleet.Standbys.Count > 1 && random.Chance(0.25) ? run.Fleet.Standbys[..1] : []);
        return true;
    }

    /// <summary>The partition leaves the primary a minority of the standby, and any third site that only its own settings name.</summary>
    public static void Promote(ProductRun run, SeededRandom random, List<Host> minority)
    {
        var (fleet, old) = (run.Fleet, run.Fleet.Primaries);
        var callers = fleet.Standbys.Except(minority).ToList();
        var thirds = fleet.At(Fleet.Third).Where(third => third.Name != fleet[callers[0]].Lease.ThirdSite);
        var fork = run.BeginFork(ForkKind.Promotion, TimeSpan.Zero);
        fleet.Between([.. fleet.At(fleet.Primary), .. minority, .. thirds], fleet.Machines).Partition();
        var options = new PromotionOptions { Revision = fork.Revision };
        if (run.Admin.Try(callers[0], host => host.Smr.Site.Promote(options), out var report) is { } refusal)
        {
            run.Note(refusal);
            run.Count("promotion by lease refused");
            fleet.Stop(old);
            run.World.Network.All.Reset().Heal();
            SiteRunbooks.Promote(run, random, fork);
        }
        else
        {
            run.Count("promotion by lease done");
            run.Logs.Record(fork, old);
            SiteRunbooks.Record(run, fork, report);
            SiteRunbooks.RequireNoWrites(run, old, "two sites acknowledge");
            run.World.Network.All.Heal();
        }

        SiteRunbooks.FailBack(run, random, fork);
    }
}
