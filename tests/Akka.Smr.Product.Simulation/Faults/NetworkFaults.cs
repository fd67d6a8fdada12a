using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.TestKit.Network;

namespace Akka.Smr.Product.Simulation.Faults;

/// <summary>Faults of links and of name resolution.</summary>
internal static class NetworkFaults
{
    public static ActiveFault Isolate(ProductRun run, Host host, SeededRandom random) =>
        Cut(run.Fleet.Between([host], random.Chance(0.5) ? run.Fleet.Machines : run.Fleet.Primaries), random);

    public static ActiveFault CutOneWay(ProductRun run, Host host, SeededRandom random) =>
        Cut(run.World.Network.OneWay(host.Name, Peer(run, host, random).Name), random);

    public static ActiveFault CutSites(ProductRun run, Host host, SeededRandom random) =>
        Cut(run.Fleet.Between(run.Fleet.At(host.Site), run.Fleet.Machines), random);

    public static ActiveFault LoseAndRepeat(ProductRun run, Host host, SeededRandom random)
    {
        var links = run.World.Network.Around(host.Name).Loss(0.15).Duplication(0.5).Reset();
        return new ActiveFault(() => links.Reset().Loss(0).Duplication(0), "packet lost");
    }

    public static ActiveFault Delay(ProductRun run, Host host, SeededRandom random)
    {
        run.World.Network.Around(host.Name).Delay(Latency.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(random.Pick([60, 400]))));
        return new ActiveFault(() => run.Fleet.ResetLatency(host));
    }

    /// <summary>Two nodes exchange their IP addresses, and DNS keeps the old ones.</summary>
    public static ActiveFault SwapAddresses(ProductRun run, Host host, SeededRandom random)
    {
        var (network, peer) = (run.World.Network, Peer(run, host, random));
        var (one, other) = (new SimulatedEndpoint(host.Name, run.Fleet[host].Port), new SimulatedEndpoint(peer.Name, run.Fleet[peer].Port));
        (network.Misdirected[one], network.Misdirected[other]) = (other, one);
        network.Around(host.Name).Reset();
        network.Around(peer.Name).Reset();
        return new ActiveFault(network.Misdirected.Clear, "misdirected");
    }

    private static Host Peer(ProductRun run, Host host, SeededRandom random) =>
        random.Pick([.. run.Hosts.Where(other => other != host && other.Site == run.Primary)]);

    /// <summary>The frames that were held back arrive late, or are lost with their connections.</summary>
    private static ActiveFault Cut(Links links, SeededRandom random)
    {
        var resets = random.Chance(0.4);
        links.Partition();
        return new ActiveFault(() => (resets ? links.Reset() : links).Heal(), "frame held back");
    }
}
