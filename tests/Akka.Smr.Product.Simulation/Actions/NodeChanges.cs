using Akka.Smr.Aggregates;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Adds, drains, removes and moves the servers of the primary.</summary>
internal static class NodeChanges
{
    /// <summary>Adds a server, removes one, or replaces one by doing both.</summary>
    public static bool Resize(ProductRun run, SeededRandom random)
    {
        var servers = run.Fleet.Primaries;
        if (servers.Count == 3)
            Add(run, random);
        if (servers.Count > 3 || random.Chance(0.6))
            Remove(run, random, random.Pick(servers));
        run.Health.Settle();
        return true;
    }

    /// <summary>Restarts one server, or all at once, at new addresses.</summary>
    public static bool Move(ProductRun run, SeededRandom random)
    {
        var fleet = run.Fleet;
        var moved = random.Chance(0.5) ? fleet.Primaries : [random.Pick(fleet.Primaries)];
        fleet.Stop(moved);
        moved.ForEach(host => fleet[host].Port++);
        fleet.Start([.. moved, fleet.Client]);
        SiteLists.Deploy(run, random, [.. moved, fleet.Client]);
        run.Health.Settle();
        return true;
    }

    private static void Add(ProductRun run, SeededRandom random)
    {
        var (fleet, members) = (run.Fleet, run.Fleet.Primaries);
        var host = fleet.AddServer(fleet.Primary);
        (fleet[host].Joins, fleet[host].Listed) = (true, members);
        fleet.Start(host);
        fleet[host].Listed = null;
        SiteLists.Deploy(run, random);
        run.Faults.MayInterrupt(fleet.Primaries, random, 2);
        run.Hurry(1.5);
        run.Admin.AddToGroups(host);
    }

    private static void Remove(ProductRun run, SeededRandom random, Host leaving)
    {
        var others = run.Fleet.Primaries.FindAll(host => host != leaving);
        run.Faults.MayInterrupt(run.Fleet.Primaries, random, 3);
        run.Regions.ForEach(region => run.Admin.Done("drain", host => host.Smr.Region(region).Drain(leaving.Name), others));
        run.Wait(random.Seconds(0, 2));

        // A region forgets a drained node that was silent for a while, so the operator repeats the call.
        run.Faults.AwaitEnd();
        run.Regions.ForEach(region => run.Admin.Call(
            "drain",
            host => host.Smr.Region(region).Drain(leaving.Name),
            plan => plan.IsDone ? plan.Value!.Groups.FirstOrDefault(group => group.Needs(leaving.Name))?.ToString() : $"{plan.Detail}",
            others));
        foreach (var group in run.Groups)
        {
            run.Admin.Until("remove a member", () =>
            {
                run.Admin.Try(run.Admin.Any(others), host => host.Smr.Client(group).RemoveMember(leaving.Name), out var removed);
                var status = run.Admin.Call("status", host => host.Smr.Status(group), null, others);
                return status is { IsHealthy: true, Leader: not null } && status.Members.All(member => member.Name != leaving.Name)
                    ? null
                    : $"{group}: {removed.Detail}";
            });
        }

        run.Fleet.ShutDown(leaving);
        run.Fleet.Hosts.Remove(leaving);
        SiteLists.Deploy(run, random);
    }
}
