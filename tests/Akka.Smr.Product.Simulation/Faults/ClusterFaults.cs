using Akka.Smr.Product.Simulation.Actions;
using Akka.Smr.Product.Simulation.Plans;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Faults;

/// <summary>Faults that only members which follow the cluster must survive.</summary>
internal static class ClusterFaults
{
    public const string StoppedClock = "stopped-clock";

    /// <summary>The drift at which a clock stands still.</summary>
    public const int Stopped = -999_999;

    /// <summary>Returns false if a plan relies on a lease, which is not safe on a stopped clock.</summary>
    public static bool MayStopClocks(Plan plan) => plan.Layout.IsInCluster && !plan.Workloads.Contains("locks")
        && (plan.Layout.Follows == FollowMode.Slots || plan.Actions.Any(static action => action.Name == StoppedClock));

    /// <summary>The split brain resolver downs a healthy node, which then restarts.</summary>
    public static ActiveFault Down(ProductRun run, Host host, SeededRandom random)
    {
        run.Cluster!.Down(host, by: host);
        return new ActiveFault(static () => { });
    }

    /// <summary>The clocks of a node stand still, as in a suspended virtual machine. Sometimes its process does too.</summary>
    public static bool StopClock(ProductRun run, SeededRandom random) =>
        MayStopClocks(run.Plan) && run.Faults.Inject(FaultInjector.Clock, StopClock, random);

    /// <summary>No node reaches the database. The writes that were under way land afterwards.</summary>
    public static ActiveFault LoseDatabase(ProductRun run, Host host, SeededRandom random)
    {
        var connections = run.Fleet.Machines.Select(static each => each.Node.Disk).ToList();
        connections.ForEach(static connection => connection.Stall());
        return new ActiveFault(() => connections.ForEach(static connection => connection.Resume()), StopsService: true);
    }

    /// <summary>Connections of all nodes break at random. A commit then fails, and lands at once, later or never.</summary>
    public static ActiveFault LoseConnections(ProductRun run, Host host, SeededRandom random)
    {
        var connections = run.Fleet.Machines.Select(static each => each.Node.Disk).ToList();
        var hasEnded = false;
        BreakNext();
        return new ActiveFault(End, StopsService: true);

        void BreakNext()
        {
            if (hasEnded)
                return;
            var connection = random.Pick(connections);
            if (random.Chance(0.25))
                connection.FailNextRead();
            else
                connection.FailNextWrite(random.Pick([WriteFault.Fails, WriteFault.FailsButLands, WriteFault.Unknown]));
            run.After(random.Seconds(0, 0.1), BreakNext);
        }

        void End()
        {
            hasEnded = true;
            connections.ForEach(static connection => connection.CancelFaults());
        }
    }

    /// <summary>The database is unreachable for so long that the holders stop their replicas, and their claims look expired.</summary>
    public static bool LoseDatabaseForLong(ProductRun run, SeededRandom random)
    {
        var outage = LoseDatabase(run, run.Fleet.Client, random);
        run.Wait(random.Seconds(9, 20));
        outage.End();
        return Orchestrator.Settle(run);
    }

    private static ActiveFault StopClock(ProductRun run, Host host, SeededRandom random)
    {
        host.Node.Clock.Drift(Stopped);
        var pause = random.Chance(0.5) ? ProcessFaults.Pause(run, host, random) : null;
        return new ActiveFault(() =>
        {
            host.Node.Clock.Drift(0);
            host.Node.Clock.Skew(TimeSpan.Zero);
            pause?.End();
        });
    }
}
