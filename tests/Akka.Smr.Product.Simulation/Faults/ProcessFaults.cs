using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Faults;

/// <summary>Faults of processes, threads and clocks.</summary>
internal static class ProcessFaults
{
    public static ActiveFault Kill(ProductRun run, Host host, SeededRandom random)
    {
        host.Node.Kill();
        return Restart(run, host);
    }

    public static ActiveFault Crash(ProductRun run, Host host, SeededRandom random)
    {
        host.Node.Crash();
        return Restart(run, host);
    }

    public static ActiveFault Leave(ProductRun run, Host host, SeededRandom random)
    {
        host.Node.Leave();
        return Restart(run, host);
    }

    public static ActiveFault Blackout(ProductRun run, Host host, SeededRandom random)
    {
        var crashes = run.Fleet.Servers(host.Site).ConvertAll(server => Crash(run, server, random));
        return new ActiveFault(() => crashes.ForEach(static crash => crash.End()), StopsService: host.Site == run.Primary);
    }

    public static ActiveFault Pause(ProductRun run, Host host, SeededRandom random)
    {
        host.Node.Pause();
        return new ActiveFault(Resume, "pause");

        void Resume()
        {
            if (host.Node.State == NodeState.Paused)
                host.Node.Resume();
        }
    }

    public static ActiveFault Quarantine(ProductRun run, Host host, SeededRandom random)
    {
        random.Shuffle(run.Hosts).Find(other => other != host && other.IsRunning)?.Node.Quarantine(host.Node);
        return Restart(run, host);
    }

    public static ActiveFault SlowThreads(ProductRun run, Host host, SeededRandom random)
    {
        var nodes = run.Fleet.At(host.Site).ConvertAll(static each => each.Node);
        var delay = Latency.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(random.Pick([20, 150])));
        nodes.ForEach(node => node.DelayThreads(0.1, delay));
        return new ActiveFault(() => nodes.ForEach(static node => node.DelayThreads(1.0 / 32, Latency.Of(TimeSpan.FromMicroseconds(50)))));
    }

    public static ActiveFault WrongClock(ProductRun run, Host host, SeededRandom random)
    {
        host.Node.Clock.Jump(TimeSpan.FromSeconds(random.Seconds(-1, 1) * random.Pick([5, 7200])));
        host.Node.Clock.Drift(random.Next(4000) - 2000);
        return new ActiveFault(() =>
        {
            host.Node.Clock.Drift(0);
            host.Node.Clock.Skew(TimeSpan.Zero);
        });
    }

    /// <summary>Restarts the node at the end of the fault, unless an operator has started or stopped it meanwhile.</summary>
    private static ActiveFault Restart(ProductRun run, Host host)
    {
        var starts = host.Starts;
        return new ActiveFault(() =>
        {
            if (host.Starts == starts && !run.Fleet[host].IsStopped)
                run.Fleet.Start(host);
        });
    }
}
