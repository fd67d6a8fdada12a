using Akka.Smr.Product.Simulation.Checks;
using Akka.Smr.Product.Simulation.Machines;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Starts copies of running servers' volumes at other addresses. The copies must stop, and must not affect their source.</summary>
internal static class ClonedVolumes
{
    public static bool Start(ProductRun run, SeededRandom random)
    {
        run.Health.AwaitPrimary();
        var (fleet, isTwin) = (run.Fleet, random.Chance(0.5));
        var sources = isTwin ? [random.Pick(fleet.Primaries)] : fleet.Primaries.Take(3).ToList();
        var copies = sources.ConvertAll(source => fleet.Add($"s{fleet.Machines.Count}", source.Site, cloneOf: source));
        foreach (var (source, copy) in sources.Zip(copies))
        {
            new VolumeImage(source.Node.Disk).WriteTo(copy.Node.Disk);
            fleet[copy].Listed = isTwin ? fleet.Primaries.ConvertAll(host => host == source ? copy : host) : copies;
        }

        // Only the other members can then tell the twin from a move.
        var isHidden = isTwin && random.Chance(0.6) && fleet.Primaries.Count > 1;
        if (isHidden)
            fleet.Between(sources, copies).Partition();
        fleet.Start(copies);
        for (var round = 0; round < 4; round++)
        {
            // The probe's history rejects this number.
            if (!isTwin)
                _ = random.Pick(copies).Smr.Client(ProbeWorkload.Group).Execute<int>(new AppendNumber(0));
            run.Wait(1);
        }

        foreach (var copy in copies)
            run.Groups.ForEach(group => run.Health.AwaitFault([copy], group, ReplicaFault.CopiedStorage));
        run.Health.Settle();
        fleet.Stop(copies);
        return true;
    }
}
