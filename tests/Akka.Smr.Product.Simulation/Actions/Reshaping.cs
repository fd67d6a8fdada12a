using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Routine calls. Each is made once, and may be refused.</summary>
internal static class Reshaping
{
    private const int MaxShards = 3;

    public static bool Split(ProductRun run, SeededRandom random) => InRegions(
        run, (region, plan) => plan.Slices.Distinct().Count() < MaxShards ? region.Split(random.Pick(plan.Slices)) : null);

    public static bool Merge(ProductRun run, SeededRandom random) => InRegions(run, (region, plan) =>
        random.Shuffle(plan.Slices.Distinct()) is [var shard, var into, ..] ? region.Merge(shard, into) : null);

    public static bool MoveReplica(ProductRun run, SeededRandom random) => InRegions(run, (region, plan) =>
        random.Pick(plan.Groups) is var group && run.Fleet.Primaries.Find(host => !group.Needs(host.Name)) is { } free
            ? region.Move(group.Number, random.Pick(group.Members), free.Name)
            : null);

    /// <summary>Sometimes starts a split or merge, so that the caller's next step meets it.</summary>
    public static void Maybe(ProductRun run, SeededRandom random)
    {
        if (random.Chance(0.4) && (random.Chance(0.5) ? Split(run, random) : Merge(run, random)))
            run.Wait(random.Seconds(0, 1));
    }

    public static bool TransferLeadership(ProductRun run, SeededRandom random) =>
        random.Pick(run.Fleet.Primaries) is var host && InGroups(host, group => group.TransferLeadership(host.Name));

    public static bool TakeSnapshots(ProductRun run, SeededRandom random) =>
        InGroups(random.Pick(run.Fleet.Primaries), static group => group.TakeSnapshot());

    /// <summary>Pauses the clients, so that groups quiesce and sessions expire.</summary>
    public static bool Idle(ProductRun run, SeededRandom random)
    {
        run.Wait(0.5);
        run.IsIdle = true;
        run.Wait(random.Seconds(4, 15));
        run.IsIdle = false;
        return true;
    }

    /// <summary>Makes a call to each group and shard that has a replica on a node.</summary>
    public static bool InGroups(Host host, Func<SmrClient, Task> call)
    {
        if (!host.IsRunning)
            return false;
        foreach (var group in host.Smr.Groups.Where(static group => group.HasReplica).OrderBy(group => group.Name, StringComparer.Ordinal))
            _ = call(host.Smr.Client(group.Name));
        return true;
    }

    private static bool InRegions(ProductRun run, Func<RegionClient, RegionPlan, Task<SmrResult<RegionPlan>>?> change)
    {
        var isStarted = false;
        foreach (var region in run.Regions)
        {
            var host = run.Admin.Any();
            if (run.Admin.Try(host, own => own.Smr.Region(region).Plan(), out var read) is null
                && read is { IsDone: true, Value: { IsFounded: true } plan } && change(host.Smr.Region(region), plan) is { } call)
                isStarted |= run.Admin.Try(host, _ => call, out var result) is null && result.IsDone;
        }

        return isStarted;
    }
}
