using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Partitions that last until the other side has moved on, which short random faults rarely do.</summary>
internal static class LongOutages
{
    /// <summary>Cuts a leader off from its followers, but not from clients or the standby, until its entries have been replaced.</summary>
    public static bool DeposeLeader(ProductRun run, SeededRandom random)
    {
        var servers = random.Shuffle(run.Fleet.Primaries);
        run.Health.AwaitPrimary();
        Reshaping.InGroups(servers[0], group => group.TransferLeadership(servers[0].Name));
        run.Hurry(1.5);
        run.Wait(0.5);
        var links = run.Fleet.Between(servers[..1], servers).Partition();
        foreach (var part in run.Probe.Parts)
            _ = run.Probe.Write(servers[0], part.Name);
        run.Probe.WriteMany(2, servers[1..]);
        run.Wait(1);
        links.Heal();
        run.Health.Settle();
        return true;
    }

    /// <summary>Cuts the standby, or else one member, off until the others have compacted their logs. It then needs snapshots.</summary>
    public static bool FallBehind(ProductRun run, SeededRandom random)
    {
        var fleet = run.Fleet;
        run.Faults.AwaitEnd();
        var lagging = fleet.Standbys.Count > 0 ? fleet.Standbys : [random.Pick(fleet.Primaries)];
        var links = fleet.Between(lagging, fleet.Machines).Partition();
        run.Hurry(1.5);
        for (var writes = 0; writes < 16; writes++)
        {
            _ = run.Probe.Write(fleet.Client);
            run.Wait(0.25);
        }

        fleet.Primaries.ForEach(static host => Reshaping.InGroups(host, static group => group.TakeSnapshot()));
        run.Wait(0.5);
        links.Reset().Heal();
        run.Faults.MayInterrupt(lagging, random, 1.5);
        run.Hurry(1.5);
        run.Wait(1.5);
        run.Health.Settle();
        return true;
    }
}
