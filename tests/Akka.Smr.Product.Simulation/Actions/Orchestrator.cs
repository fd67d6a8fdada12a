using Akka.Smr.Product.Simulation.Faults;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>
/// Replaces and scales the nodes as a Kubernetes Deployment does. Each new node has a new address and an empty disk. The orchestrator waits
/// until a new node is ready, but never for a node that is terminating.
/// </summary>
internal static class Orchestrator
{
    public const int ReadyAfterSeconds = 2;

    private const int GraceSeconds = 45;

    public static bool Surge(ProductRun run, SeededRandom random) => Roll(run, random, old =>
    {
        AwaitReady(run, Start(run, 1));
        Terminate(run, random, [old]);
    });

    public static bool StopFirst(ProductRun run, SeededRandom random) => Roll(run, random, old =>
    {
        Terminate(run, random, [old]);
        run.Wait(random.Pick([0, 0, 3]));
        AwaitReady(run, Start(run, 1));
    });

    public static bool BlueGreen(ProductRun run, SeededRandom random)
    {
        var old = run.Fleet.Primaries;
        AwaitReady(run, Start(run, old.Count));
        TerminateTogether(run, random, old);
        return Settle(run);
    }

    /// <summary>Adds two nodes, stops all but one or all but the original number, and returns to that number.</summary>
    public static bool Scale(ProductRun run, SeededRandom random)
    {
        var size = run.Fleet.Primaries.Count;
        AwaitReady(run, Start(run, 2));

        // A region may have begun to rebalance by then.
        run.Wait(random.Pick([0, random.Seconds(5, 8)]));
        var left = random.Pick([1, size]);
        TerminateTogether(run, random, [.. random.Shuffle(run.Fleet.Primaries).Skip(left)]);
        AwaitReady(run, Start(run, size - left));
        return Settle(run);
    }

    /// <summary>A machine fails permanently, and the orchestrator starts another node.</summary>
    public static bool LoseNode(ProductRun run, SeededRandom random)
    {
        Discard(run, [random.Pick(run.Fleet.Primaries)]);
        run.Wait(random.Pick([0, 3]));
        AwaitReady(run, Start(run, 1));
        return Settle(run);
    }

    /// <summary>
    /// A machine is suspended until another node has replaced it. Then it continues with late writes, often with its clocks stopped.
    /// </summary>
    public static bool Suspend(ProductRun run, SeededRandom random)
    {
        run.Faults.AwaitEnd();
        if (random.Shuffle(run.Fleet.Primaries).Find(static one => one.IsRunning) is not { } host)
            return false;
        run.Hurry(0.5);
        host.Node.Disk.Stall();
        run.Wait(random.Seconds(0, 0.3));
        if (host.IsRunning)
            host.Node.Pause();
        var stopsClock = ClusterFaults.MayStopClocks(run.Plan) && random.Chance(0.7);
        host.Node.Clock.Drift(stopsClock ? ClusterFaults.Stopped : 0);
        AwaitReady(run, Start(run, 1));
        run.Hurry(1);
        host.Node.Disk.Resume();
        host.Node.Clock.Drift(0);
        host.Node.Clock.Skew(TimeSpan.Zero);
        if (host.Node.State == NodeState.Paused)
            host.Node.Resume();
        run.Wait(random.Seconds(0, 3));
        Terminate(run, random, [host]);
        return Settle(run);
    }

    /// <summary>A process stops in order, and starts again on its machine.</summary>
    public static bool Restart(ProductRun run, SeededRandom random)
    {
        var host = random.Pick(run.Fleet.Primaries);
        run.Fleet.ShutDown(host);
        run.Fleet.Start(host);
        return Settle(run);
    }

    /// <summary>All servers stop, in order or not, and only the database is left.</summary>
    public static bool FullStop(ProductRun run, SeededRandom random)
    {
        var old = run.Fleet.Primaries;
        if (random.Chance(0.5))
            Discard(run, old);
        else
            TerminateTogether(run, random, old);
        AwaitReady(run, Start(run, old.Count));
        return Settle(run);
    }

    private static bool Roll(ProductRun run, SeededRandom random, Action<Host> replace)
    {
        foreach (var old in random.Shuffle(run.Fleet.Primaries).Take(random.Pick([1, 2, 3])))
        {
            run.Faults.MayInterrupt(run.Fleet.Primaries, random, 6);
            replace(old);
        }

        return Settle(run);
    }

    public static List<Host> Start(ProductRun run, int count)
    {
        List<Host> hosts = [.. Enumerable.Range(0, count).Select(_ => run.Fleet.AddServer(run.Primary))];
        run.Fleet.Start(hosts);
        return hosts;
    }

    public static void AwaitReady(ProductRun run, List<Host> hosts) => hosts.ForEach(
        host => run.Admin.Call("become ready", static own => own.Smr.FindRolloutObstacle(), static obstacle => obstacle, [host]));

    /// <summary>Takes nodes out of service, sends SIGTERM after a delay, and kills them at the end of the grace period.</summary>
    public static void Terminate(ProductRun run, SeededRandom random, List<Host> hosts)
    {
        run.Hurry(1);
        foreach (var host in hosts)
        {
            run.Note($"terminate {host}");
            run.Fleet.Hosts.Remove(host);
            run.Fleet[host].IsStopped = true;
            run.After(random.Pick([0, random.Seconds(0, ReadyAfterSeconds / 2.0)]), () => Signal(host));
            run.After(GraceSeconds, host.Node.Kill);
        }

        void Signal(Host host)
        {
            if (host.IsRunning)
                host.Node.Leave();
            else if (host.Node.State == NodeState.Paused)
                run.After(0.25, () => Signal(host));
        }
    }

    /// <summary>On folders, the manual promises nothing if a majority stops during a fault.</summary>
    public static void TerminateTogether(ProductRun run, SeededRandom random, List<Host> hosts)
    {
        if (run.Plan.Layout.Follows == FollowMode.Moves)
        {
            run.Faults.AwaitEnd();
            run.Admin.Until("form the cluster", () => run.Cluster!.FindUnsettled());
            run.Health.AwaitService(run.Fleet.Client);
        }

        Terminate(run, random, hosts);
        AwaitTermination(run);
    }

    public static void Discard(ProductRun run, List<Host> hosts)
    {
        run.Fleet.Stop(hosts);
        run.Fleet.Hosts.RemoveAll(hosts.Contains);
    }

    private static void AwaitTermination(ProductRun run)
    {
        var terminating = run.Fleet.Machines.Except(run.Hosts).ToList();
        run.Wait(GraceSeconds + 1, () => terminating.TrueForAll(static host => host.Node.State == NodeState.Down));
    }

    /// <summary>Waits until the terminations and faults have ended, and everything is healthy. Returns true.</summary>
    public static bool Settle(ProductRun run)
    {
        AwaitTermination(run);
        run.Faults.AwaitEnd();
        run.Admin.Until("form the cluster", () => run.Cluster!.FindUnsettled());
        run.Health.Settle();
        return true;
    }
}
