using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Replicas;
using Akka.Smr.Runtime.Names;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>The steps that the tests of a region's recovery share.</summary>
internal static class RecoverySteps
{
    public static readonly TimeSpan Long = TimeSpan.FromMinutes(5);
    public static readonly RecoveryOptions Confirmed = new() { MissingMembersAreStopped = true };
    public static readonly string[] Ids = [.. Enumerable.Range(0, 16).Select(static number => $"order-{number}")];

    /// <summary>Starts a region on three nodes, and adds the number 1 to each of the <see cref="Ids"/>.</summary>
    public static SimulatedRegion Filled(SimulatedWorld world, string more = "")
    {
        var region = new SimulatedRegion(world, 3, more).StartAll();
        Assert.All(Ids, id => region.Ask<int>(id, new Add(1)));
        world.RunFor(TimeSpan.FromSeconds(5));
        return region;
    }

    /// <summary>Stops one replica of a node, so that its log falls behind those of the node's other groups.</summary>
    public static void StopReplica(SimulatedWorld world, string node, int group)
    {
        world[node].System.ActorSelection($"/system/{GroupPaths.Replica($"orders.{group}")}").Tell(DeactivateReplica.Instance);
        world.RunFor(TimeSpan.FromSeconds(2));
    }

    public static void LoseAllButN3(SimulatedRegion region)
    {
        region.Kill("n1");
        region.Kill("n2");
        region.Start("n3");
    }

    public static List<int> SlicesServedBy(SimulatedWorld world, string node, int shard)
    {
        var held = world.RunUntil(Smr.Get(world[node].System).Client($"orders.{shard}").Query<Holdings>(new GetHoldings()), Long).Value!;
        return [.. Enumerable.Range(0, Slices.Count).Where(slice => held.Owners[slice] == shard && !held.IsUnconfirmed)];
    }

    public static void Split(SimulatedRegion region, int shard)
    {
        var before = region.RunAdmin(client => client.Split(shard)).SlicesOf(shard).Count;
        region.Until(plan => plan.Handovers.Count == 0 && plan.SlicesOf(shard).Count < before, Long);
    }

    public static RegionRecoveryReport Recover(SimulatedWorld world, SimulatedRegion region, string node, params int[] acceptedLosses)
    {
        var plan = world.RunUntil(region.Operator(node).InspectSurvivors(), Long);
        return world.RunUntil(region.Operator(node).Recover(plan, Confirmed with { AcceptLossOfShards = acceptedLosses }), Long);
    }
}
