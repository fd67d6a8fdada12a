using Akka.Smr.Product.Simulation.Checks;
using Akka.Smr.Product.Simulation.Faults;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>
/// The machines of a majority of the slots are suspended, until spares have taken over and the groups have acknowledged writes. Then they
/// continue, and clients read through them.
/// </summary>
/// <remarks>
/// Several circumstances help the nodes to miss what has happened. Chance would rarely combine them, so half of the runs have them all.
/// </remarks>
internal sealed class SuspendedMajority(ProductRun run, SeededRandom random)
{
    private readonly bool _isWorstCase = random.Chance(0.5);

    public static bool Perform(ProductRun run, SeededRandom random) => new SuspendedMajority(run, random).Perform();

    private bool Perform()
    {
        Orchestrator.Settle(run);
        var suspended = ChooseMajority();

        // With a single spare, a suspended node keeps its slot, and so passes its checks when it continues.
        var count = DrawCircumstance() ? 1 : suspended.Count;
        List<Host> spares = [.. Enumerable.Range(0, count).Select(_ => run.Fleet.AddServer(run.Primary))];
        var areSparesEarly = DrawCircumstance();
        run.Fleet.Start(areSparesEarly ? spares : []);

        // Without writes just before, the nodes can answer from what they have applied.
        run.IsIdle = DrawCircumstance();
        run.Wait(3);
        Suspend(suspended);
        run.IsIdle = false;
        var links = run.Fleet.Between(suspended, run.Fleet.Machines.Except(suspended));
        if (DrawCircumstance())
            links.Partition();
        run.Fleet.Start(areSparesEarly ? [] : spares);
        run.Health.AwaitService(run.Fleet.Client);

        Resume(suspended);
        run.Hurry(1);
        for (var round = 0; round < 5; round++)
        {
            suspended.FindAll(static host => host.IsRunning).ForEach(run.Probe.StartLinearizableRead);
            run.Wait(random.Seconds(0, 0.3));
        }

        links.Heal();
        Orchestrator.Terminate(run, random, suspended[..count]);
        return Orchestrator.Settle(run);
    }

    private bool DrawCircumstance() => _isWorstCase || random.Chance(0.5);

    /// <summary>In the worst case, the probe's leader is the last of them.</summary>
    private List<Host> ChooseMajority()
    {
        var leader = run.Health.AwaitPrimary().First(static group => group.Name == ProbeWorkload.Group).Seen.Leader!;
        var address = DrawCircumstance() ? leader.Members.First(member => member.Name == leader.Node).Address : null;
        var holders = random.Shuffle(run.Fleet.Primaries);
        return [.. holders.OrderBy(host => run.Fleet.AddressOf(host) == address).TakeLast((holders.Count / 2) + 1)];
    }

    /// <summary>With a gap longer than that between two renewals, a spare that runs sees the slots expire in this order.</summary>
    private void Suspend(List<Host> hosts)
    {
        var stopsClocks = ClusterFaults.MayStopClocks(run.Plan) && DrawCircumstance();
        var gap = DrawCircumstance() ? 3 : 0;
        foreach (var host in hosts)
        {
            run.Wait(host == hosts[0] ? 0 : gap);
            run.Note($"suspend {host}");
            if (host.IsRunning)
                host.Node.Pause();
            host.Node.Disk.Stall();
            host.Node.Clock.Drift(stopsClocks ? ClusterFaults.Stopped : 0);
        }
    }

    /// <summary>The first node may need some time to reach the database again, in which it does not know of a takeover.</summary>
    private void Resume(List<Host> hosts)
    {
        foreach (var host in hosts)
        {
            run.Note($"resume {host}");
            host.Node.Clock.Drift(0);
            host.Node.Clock.Skew(TimeSpan.Zero);
            run.After(host == hosts[0] && DrawCircumstance() ? random.Seconds(0, 1) : 0, host.Node.Disk.Resume);
            if (host.Node.State == NodeState.Paused)
                host.Node.Resume();
        }
    }
}
