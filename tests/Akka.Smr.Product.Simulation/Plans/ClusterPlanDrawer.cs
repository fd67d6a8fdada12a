using Akka.Smr.Product.Simulation.Actions;
using Akka.Smr.Product.Simulation.Faults;
using Akka.Smr.Product.Simulation.Workloads;

namespace Akka.Smr.Product.Simulation.Plans;

/// <summary>Draws a plan whose members follow the cluster: one workload, and a few faults before each step of the orchestrator.</summary>
internal static class ClusterPlanDrawer
{
    private static readonly string[] WithoutTableFiles = ["actor", "decisions", "transactions", "locks", "stamps", "purges", "money"];

    // The other actions need lasting names, or the disks of certain nodes.
    private static readonly string[] CommonActions =
    [
        "kill", "crash", "blackout", "pause", "slow-threads", FaultInjector.Clock, "isolate", "one-way", "lossy-network", "slow-network",
        "slow-disk", "stalled-disk", "split", "merge", "snapshot",
    ];

    /// <summary>Consecutive seeds take the storages in turn, and then the workloads.</summary>
    public static Plan Draw(ulong seed, IReadOnlyList<string> storages)
    {
        var random = new SeededRandom(seed, "cluster plan");
        var (turn, position) = Math.DivRem(seed, (ulong)storages.Count);
        var storage = storages[(int)position];
        var layout = storage switch
        {
            "folders" or "slots" => Layout.Parse($"3+{storage}"),
            "failover" => Layout.Parse("3+slots+failover"),
            _ => throw new FormatException($"There is no storage '{storage}'."),
        };
        layout = layout with { HasZones = layout.Follows == FollowMode.Slots && new SeededRandom(seed, "zones").Chance(0.3) };
        var names = layout.Follows == FollowMode.Slots ? WithoutTableFiles : [.. WorkloadCatalog.All.Select(static one => one.Name)];
        var workload = names[turn % (ulong)names.Length];
        var kinds = ActionCatalog.InCluster.Concat(CommonActions.Select(ActionCatalog.Find))
            .Where(kind => kind.Fits(layout))
            .SelectMany(static kind => Enumerable.Repeat(kind.Name, kind.Weight))
            .ToLookup(static name => ActionCatalog.Find(name).Class == ActionClass.Runbook);
        List<string> actions = [];
        for (var rounds = random.Pick([1, 1, 1, 2]); rounds > 0; rounds--)
        {
            actions.AddRange(random.Shuffle(kinds[false]).Take(random.Next(3)));
            actions.Add(random.Pick([.. kinds[true]]));
        }

        // The failover replaces most steps of the orchestrator. The others run beside a standby, before it or after it.
        if (layout.HasDatabaseStandby)
        {
            var failover = random.Pick([.. ActionCatalog.Failovers.SelectMany(static kind => Enumerable.Repeat(kind.Name, kind.Weight))]);
            actions = [.. actions.Where(name => ActionCatalog.Find(name).Class != ActionClass.Runbook || random.Chance(0.15)).Take(3)];
            actions.Insert(random.Next(actions.Count + 1), failover);
        }

        // A quarter of these plans have slots without writers, and another quarter hold the feature level.
        if (layout is { Follows: FollowMode.Slots, HasDatabaseStandby: false })
            layout = random.Pick([layout, layout, layout, layout with { IsHeld = true }]);
        if (layout.IsHeld)
            actions.Insert(random.Next(actions.Count + 1), HoldRelease.Name);
        return new Plan(seed, layout, [workload], actions.ConvertAll(name => new PlannedAction(name, (ulong)random.Next(1000))));
    }
}
