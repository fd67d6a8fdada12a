using Akka.Smr.Product.Simulation.Faults;
using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.TestKit.Storage;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>
/// The database of the slots fails over to a standby that lacks its last commits. The former primary may stay writable for some nodes. A
/// majority of the holders keep running, or the standby lacks nothing, so the oracle allows no loss.
/// </summary>
internal sealed class DatabaseFailover(ProductRun run, SeededRandom random)
{
    private SharedDatabase Database => run.World.Database;

    /// <summary>One or two failovers, with which one holder may end.</summary>
    public static bool UnderLoad(ProductRun run, SeededRandom random) => new DatabaseFailover(run, random).UnderLoad();

    /// <summary>The second standby has missed the first promotion, so it repeats the number of that timeline.</summary>
    public static bool ToSecondStandby(ProductRun run, SeededRandom random) => new DatabaseFailover(run, random).ToSecondStandby();

    /// <summary>The failover loses a part of the handover of a slot.</summary>
    public static bool InRollout(ProductRun run, SeededRandom random) => new DatabaseFailover(run, random).InRollout();

    /// <summary>The failover erases the takeover from a suspended holder, which then continues.</summary>
    public static bool AfterTakeover(ProductRun run, SeededRandom random) => new DatabaseFailover(run, random).AfterTakeover();

    /// <summary>The standby lacks nothing, and most holders end with the primary.</summary>
    public static bool Synchronous(ProductRun run, SeededRandom random) => new DatabaseFailover(run, random).Synchronous();

    private bool UnderLoad()
    {
        Orchestrator.Settle(run);
        var standby = Lag(random.Pick([0, 0.05, 2, 5]));
        var lost = random.Chance(0.35) ? random.Pick(run.Fleet.Primaries) : null;
        var straggler = lost is null && random.Chance(0.4) ? random.Pick(run.Fleet.Primaries) : null;
        if (lost is not null)
            Orchestrator.Discard(run, [lost]);
        Promote(standby, straggler);
        var added = Orchestrator.Start(run, lost is not null || random.Chance(0.5) ? 1 : 0);
        if (random.Chance(0.4))
        {
            run.Wait(random.Seconds(0, random.Pick([0.01, 1, 20])));
            Promote(Lag(random.Pick([0.01, 0.5, 2])), straggler);
        }

        run.Wait(straggler is null ? 2 : 25);
        if (lost is null)
            Orchestrator.Terminate(run, random, added);
        return Orchestrator.Settle(run);
    }

    private bool ToSecondStandby()
    {
        Orchestrator.Settle(run);
        var standbys = random.Shuffle([Lag(random.Pick([0, 0.05, 2])), Lag(random.Pick([0.05, 2]))]);
        Promote(standbys[0]);
        run.Hurry(4);
        run.Wait(1 + random.Seconds(0, random.Pick([0.1, 3, 20])));
        Promote(standbys[1], isFenced: true);
        run.Wait(2);
        return Orchestrator.Settle(run);
    }

    private bool InRollout()
    {
        Orchestrator.Settle(run);
        var old = random.Pick(run.Fleet.Primaries);
        Orchestrator.Start(run, 1);
        run.Wait(4);
        Orchestrator.Terminate(run, random, [old]);
        run.Wait(random.Seconds(0, 3));
        Promote(Lag(random.Pick([0.5, 2, 5])));
        return Orchestrator.Settle(run);
    }

    private bool AfterTakeover()
    {
        Orchestrator.Settle(run);
        var host = random.Pick(run.Fleet.Primaries);
        var spare = Orchestrator.Start(run, 1)[0];
        run.Wait(4);
        var standby = Database.Primary.Copy();
        run.Note($"suspend {host}");
        host.Node.Disk.Stall();
        host.Node.Pause();
        host.Node.Clock.Drift(ClusterFaults.MayStopClocks(run.Plan) ? ClusterFaults.Stopped : 0);
        run.Wait(40, () => spare.IsRunning && spare.Smr.HasReplica(Checks.ProbeWorkload.Group));
        run.Wait(random.Seconds(0, 3));
        host.Node.Clock.Drift(0);
        host.Node.Clock.Skew(TimeSpan.Zero);
        if (host.Node.State == NodeState.Paused)
            host.Node.Resume();
        Promote(standby);
        host.Node.Disk.Resume();
        run.Wait(random.Seconds(0, 5));
        Orchestrator.Terminate(run, random, [host]);
        return Orchestrator.Settle(run);
    }

    private bool Synchronous()
    {
        Orchestrator.Settle(run);
        List<Host> lost = [.. random.Shuffle(run.Fleet.Primaries).Take(random.Pick([2, 3]))];
        Orchestrator.Discard(run, lost);
        Database.Promote(Database.Primary.Copy());
        run.Note($"the database fails over to timeline {Database.Primary.Timeline}, and loses nothing");
        foreach (var host in run.Fleet.Machines)
            Database.Connect(host.Node.Disk);
        Orchestrator.Start(run, lost.Count);
        return Orchestrator.Settle(run);
    }

    /// <summary>Returns a standby that lacks the commits of some seconds.</summary>
    private DatabaseServer Lag(double seconds)
    {
        run.Hurry(seconds + 1);
        var standby = Database.Primary.Copy();
        run.Wait(seconds);
        return standby;
    }

    /// <param name="standby">The new primary.</param>
    /// <param name="straggler">A node that stays with the former primary for long, and may return to it.</param>
    /// <param name="isFenced">True if no node can reach the former primary afterwards. Otherwise that is left to chance.</param>
    private void Promote(DatabaseServer standby, Host? straggler = null, bool isFenced = false)
    {
        var former = Database.Primary;
        var connections = run.Fleet.Machines.Select(static host => host.Node.Disk).ToList();
        isFenced |= straggler is null && random.Chance(0.5);
        if (isFenced)
        {
            connections.ForEach(static connection => connection.Stall());
            run.Wait(random.Pick([0, 1, 6, 12]));
        }

        Database.Promote(standby);
        run.Note($"the database fails over to timeline {Database.Primary.Timeline}; {straggler?.Name ?? "no node"} stays behind");
        run.Count("failover of the database");
        run.FailoverEndsAt = run.World.Now + TimeSpan.FromSeconds(straggler is null ? 5 : 30);
        foreach (var connection in connections)
        {
            var delay = connection == straggler?.Node.Disk ? random.Seconds(1, 20) : random.Seconds(0, random.Pick([0.01, 1]));
            if (isFenced)
                Database.Connect(connection);
            run.After(delay, isFenced ? connection.Resume : () => Database.Connect(connection));
        }

        if (straggler is not null && random.Chance(0.5))
        {
            run.After(21, () => Database.Connect(straggler.Node.Disk, former));
            run.After(21 + random.Seconds(0, 3), () => Database.Connect(straggler.Node.Disk));
        }

        // A node on the former primary must not answer from its state.
        for (var round = 0; round < 10 && straggler is not null; round++)
            run.After(random.Seconds(0, 24), () => ReadThrough(straggler));
    }

    private void ReadThrough(Host host)
    {
        if (host.IsRunning && !run.Fleet[host].IsStopped)
            run.Probe.StartLinearizableRead(host);
    }
}
