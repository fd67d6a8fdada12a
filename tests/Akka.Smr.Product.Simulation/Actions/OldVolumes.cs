using Akka.Smr.Product.Simulation.Checks;
using Akka.Smr.Product.Simulation.Machines;
using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Starts a second history from old copies of volumes. The nodes that have the first must report it and keep their data.</summary>
internal static class OldVolumes
{
    /// <summary>Members on old copies form a majority with a lagging one. Then the member with the lost commands returns.</summary>
    public static bool FormMajority(ProductRun run, SeededRandom random)
    {
        var servers = random.Shuffle(run.Fleet.Primaries);
        var images = Copy(run, servers[2..]);
        run.Fleet.Stop(servers[1]);
        run.Probe.WriteMany(1 + random.Next(5));
        run.Wait(3);
        run.Fleet.Stop(servers);
        Diverge(run, random, images, servers[1..]);
        run.Fleet.Start(servers[0]);
        run.Health.AwaitFault(servers, ProbeWorkload.Group, ReplicaFault.TwoHistories);
        return true;
    }

    public static bool RollBackPrimary(ProductRun run, SeededRandom random)
    {
        // The copies are from an outage of the link, so the primary starts from them without its standby.
        var fleet = run.Fleet;
        var link = fleet.Between(fleet.Primaries, fleet.At(fleet.Standby)).Partition();
        run.Admin.Until("the primary stores the standby's silence", () =>
            fleet.Primaries.Find(static host => SiteContext.Of(host.System).Stored is not { IsOtherSiteSilent: true })?.Name);
        var images = Copy(run, fleet.Primaries);
        link.Heal();
        run.Probe.WriteMany(1 + random.Next(5));
        var kept = run.Probe.Read(fleet.Client, ReadConsistency.Linearizable);
        run.Admin.Until("the standby follows", () => fleet.Standbys.Find(Differs)?.Name);
        run.Wait(2);
        fleet.Stop([.. fleet.Primaries, .. fleet.Standbys]);
        Diverge(run, random, images, fleet.Primaries);
        fleet.Start(fleet.Standbys);
        run.Admin.Call(
            "report the rolled-back primary",
            static host => host.Smr.Site.Status(),
            static status => string.Join(' ', status.Problems) is var text && text.Contains("earlier state", StringComparison.Ordinal)
                ? null
                : text,
            fleet.Standbys);
        run.Wait(3);
        run.Require(!fleet.Standbys.Exists(Differs), "standby is overwritten", "A replica has lost commands that only the standby had.");
        return true;

        bool Differs(Host host) => !run.Probe.Read(host, ReadConsistency.Local).SequenceEqual(kept);
    }

    private static List<(Host Host, VolumeImage Image)> Copy(ProductRun run, List<Host> servers)
    {
        run.Fleet.Hosts.ForEach(host => run.Fleet[host].IsSuspect = true);
        return servers.ConvertAll(static host => (host, new VolumeImage(host.Node.Disk)));
    }

    private static void Diverge(ProductRun run, SeededRandom random, List<(Host Host, VolumeImage Image)> images, List<Host> servers)
    {
        images.ForEach(static copy => copy.Image.WriteTo(copy.Host.Node.Disk));
        for (var terms = 1 + random.Next(2); terms > 0; terms--)
        {
            run.Fleet.Start(servers);
            run.Probe.WriteMany(1 + random.Next(20), servers);
        }

        run.Wait(2);
    }
}
