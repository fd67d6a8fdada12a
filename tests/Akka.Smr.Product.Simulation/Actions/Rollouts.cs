using Akka.Smr.Product.Simulation.Checks;
using Akka.Smr.Product.Simulation.Machines;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Deployments and rollbacks. Each goes to the standby first.</summary>
internal static class Rollouts
{
    private const int LastRelease = 3;

    /// <summary>Deploys one or two releases, and rolls some of them back.</summary>
    public static bool Deploy(ProductRun run, SeededRandom random)
    {
        for (var releases = 1 + random.Next(2); releases > 0 && run.Release < LastRelease; releases--)
        {
            var (fleet, next) = (run.Fleet, run.Release + 1);
            List<Host> order = [.. fleet.Standbys, .. random.Shuffle(fleet.Primaries), .. fleet.Hosts.Where(static host => host.IsClient)];
            var isRolledBack = random.Chance(0.3);
            if (isRolledBack && next % 2 == 0)
                order = order[..(fleet.Standbys.Count + (fleet.Primaries.Count > 1 ? 1 : 0))];
            Roll(run, random, order, host => host.Release = next);
            if (isRolledBack)
                Roll(run, random, Enumerable.Reverse(order), host => host.Release = run.Release);
            else
                run.Release = next;
        }

        run.Health.Settle();
        return true;
    }

    /// <summary>Deploys other results without a new version to one member. It must report that, and a rollback must heal it.</summary>
    public static bool DeployChangedHandler(ProductRun run, SeededRandom random)
    {
        var (fleet, host) = (run.Fleet, random.Pick(run.Fleet.FullPrimaries));
        run.Health.AwaitPrimary();
        fleet[host].IsSuspect = true;

        // Without a log to replay, the first changed result is that of a new command, whose receipt arrives later.
        run.IsIdle = random.Chance(0.5);
        run.Wait(0.5);
        run.Admin.Try(host, static own => own.Smr.Client(ProbeWorkload.Group).TakeSnapshot(), out _);
        fleet.ShutDown(host);
        run.Probe.Read(fleet.Client, ReadConsistency.Linearizable);
        run.Probe.WriteMany(run.IsIdle ? 0 : random.Next(20));
        fleet[host].Build = ProbeBuild.ChangedHandler;
        fleet.Start(host);
        run.Wait(1.5);
        run.IsIdle = false;
        var changedEvent = FindChangedEvent(host.Smr.Client(ProbeWorkload.Group));
        run.World.Network.All.Delay(Latency.Of(TimeSpan.FromMilliseconds(40)));
        for (var round = 0; round < 15; round++)
        {
            _ = run.Probe.Write(fleet.Client);
            run.Wait(0.025);
            _ = host.Smr.Client(ProbeWorkload.Group).TakeSnapshot();
        }

        run.Require(!changedEvent.IsCompletedSuccessfully, "probe: events", $"{host} has served an event of the changed handler.");
        fleet.Hosts.ForEach(fleet.ResetLatency);
        run.Health.AwaitFault([host], ProbeWorkload.Group, ReplicaFault.Diverged);
        (fleet[host].Build, fleet[host].IsSuspect) = (ProbeBuild.Correct, false);
        fleet.Start(host);
        run.Health.Settle();
        run.Probe.Verify();
        return true;
    }

    /// <summary>Deploys a version whose <c>Upgrade</c> throws. The group must keep serving, report that, and allow a rollback.</summary>
    public static bool DeployFailingUpgrade(ProductRun run, SeededRandom random)
    {
        List<Host> order = [.. run.Fleet.Standbys, .. run.Fleet.Primaries];
        Roll(run, random, order, host => run.Fleet[host].Build = ProbeBuild.FailingUpgrade);
        run.Admin.Call(
            "report the failed upgrade",
            static host => host.Smr.Status(ProbeWorkload.Group),
            static status => status.UpgradeWarning is null ? "There is no warning." : null);
        run.Probe.WriteMany(1);
        Roll(run, random, order, host => run.Fleet[host].Build = ProbeBuild.Correct);
        run.Health.Settle();
        return true;
    }

    /// <summary>Restarts nodes with a change: gracefully or not, and one by one or all at once.</summary>
    public static void Roll(ProductRun run, SeededRandom random, IEnumerable<Host> hosts, Action<Host> install)
    {
        var (isGraceful, pause) = (random.Chance(0.5), random.Pick([0, 0.5, 1.5]));
        foreach (var host in hosts)
        {
            if (isGraceful && pause > 0)
                run.Fleet.ShutDown(host);
            install(host);
            run.Fleet.Start(host);
            run.Wait(host.IsClient || host.Site != run.Primary ? 0 : pause);
        }
    }

    /// <summary>Follows the probe's feed until it has an event of the changed handler, or the node restarts.</summary>
    private static async Task FindChangedEvent(SmrClient probe)
    {
        List<PublishedEvent> events = [];
        while (!events.Exists(static one => one.Event is AppendNumber { Number: < 0 }))
            events.AddRange(await probe.ReadEvents(events.LastOrDefault()?.Sequence));
    }
}
