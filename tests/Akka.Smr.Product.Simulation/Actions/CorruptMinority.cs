using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.TestKit.Storage;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Corrupts the storage of a minority of each group, and of a standby. No operator acts.</summary>
internal static class CorruptMinority
{
    public static bool Perform(ProductRun run, SeededRandom random)
    {
        // With a witness, a single disk may have the writes that were acknowledged during a fault.
        if (run.Plan.Layout.HasWitness)
            run.Health.AwaitReplication();
        run.Health.Settle();
        var minority = run.Regions.Count > 0 || run.Plan.Layout is { HasWitness: true } or { HasCommitQuorum: true }
            ? 1
            : (run.Fleet.Primaries.Count - 1) / 2;
        List<Host> hosts = [.. random.Shuffle(run.Fleet.Primaries).Take(minority), .. random.Shuffle(run.Fleet.Standbys).Take(1)];

        // The second round may hit the repair of the first.
        for (var rounds = 1 + random.Next(2); rounds > 0; rounds--)
        {
            run.Fleet.Stop(hosts);
            hosts.ForEach(host => Corrupt(run, random, host));
            run.Wait(random.Seconds(0, 2));
            run.Fleet.Start(hosts);
            run.Wait(random.Seconds(0, 2));
        }

        if (!run.Plan.Layout.HasWitness)
            run.Faults.MayInterrupt(run.Fleet.Primaries, random, 2);
        run.Hurry(1.5);
        run.Wait(4);
        run.Health.Settle();
        run.Health.AwaitReplication();

        // The status rightly reports lease settings that differ between nodes.
        if (LeaseRunbooks.CompleteDeployment(run))
            run.Health.Settle();
        run.Health.AwaitStandby(allowsProblems: false);
        return true;
    }

    private static void Corrupt(ProductRun run, SeededRandom random, Host host)
    {
        for (var rows = 1 + random.Next(6); rows > 0; rows--)
            run.Note($"corrupt {host}, {DiskCorruption.Inject(host.Node.Disk, random)}");
    }
}
