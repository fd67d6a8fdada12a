using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Raft.Tests;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Tests.Clones;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Tests nodes that start on copies of the volumes of a running region, with the same names and other hosts.</summary>
[Hazard(100)]
[Trait("Category", "Slow")]
public sealed class ClonedRegionTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    [Fact]
    public void Clone_of_a_region_reaches_neither_the_plan_nor_the_shards_of_its_source() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world);
        var list = string.Join(", ", Enumerable.Range(1, 3).Select(static n => $"\"n{n}={SimulatedGroup.AddressOf($"copy-n{n}")}\""));

        var copies = region.Nodes.Select(node => StartCopy(world, node, $"akka.smr.regions.orders.members = [{list}]")).ToList();

        Assert.All(copies, copy => Assert.IsType<SmrRejectedException>(Write(world, copy)));
        AssertUnaffected(world, region);
    });

    [Fact]
    public void Twin_of_a_node_outside_the_coordinator_group_does_not_get_into_the_plan() => SimulatedWorld.Run(2, world =>
    {
        var region = Start(world);
        var plan = region.RunAdmin(static client => client.Plan());
        var node = region.Nodes.Single(node => !plan.Groups[0].Members.Contains(node));

        var twin = StartCopy(world, node, "");

        Assert.Contains($"{node} already runs at {SimulatedGroup.AddressOf(node)}", Write(world, twin)?.Message, StringComparison.Ordinal);
        Assert.Contains(
            plan.Groups.Where(group => group.Members.Contains(node)),
            group => region.StatusOf(group.Number, node).CopyWarning?.Contains($"copy-{node}", StringComparison.Ordinal) == true);
        AssertUnaffected(world, region);
    });

    private static SimulatedRegion Start(SimulatedWorld world)
    {
        var region = new SimulatedRegion(world, 4).StartAll();
        region.Until(static plan => !plan.IsMoving && plan.Groups.Any(static group => group.Members.Contains("n4")), Long);
        region.RunFor(TimeSpan.FromSeconds(10));
        region.Ask<int>("a", new Add(1));
        return region;
    }

    private static (ActorSystem System, IActorRef Region) StartCopy(SimulatedWorld world, string node, string settings)
    {
        var copy = world.AddNode($"copy-{node}", ConfigurationFactory.ParseString(settings).WithFallback(world[node].Given));
        world[node].Disk.CloneOnto(copy.Disk);
        var system = copy.Start();
        return (system, Smr.Get(system).StartAggregates(RegionSettings.Create("orders", system.Settings.Config), Props.Create<Ledger>()));
    }

    /// <summary>Returns the failure of a command; null if it has succeeded.</summary>
    private static Exception? Write(SimulatedWorld world, (ActorSystem System, IActorRef Region) copy)
    {
        var answers = new List<object>();
        copy.Region.Tell(new ShardingEnvelope("a", new Add(100)), copy.System.ActorOf(Props.Create(() => new Collector(answers))));
        world.RunUntil(() => answers.Count > 0, Long);
        return (answers[0] as Status.Failure)?.Cause;
    }

    private static void AssertUnaffected(SimulatedWorld world, SimulatedRegion region)
    {
        for (var look = 0; look < 20; look++)
        {
            world.RunFor(TimeSpan.FromMilliseconds(300));
            var plan = region.RunAdmin(static client => client.Plan());
            Assert.All(plan.Nodes, static node => Assert.Equal(SimulatedGroup.AddressOf(node.Name), node.Address));
        }

        Assert.Equal(2, region.Ask<int>("a", new Add(2)));
    }

    private sealed class Collector(List<object> answers) : UntypedActor
    {
        protected override void OnReceive(object message) => answers.Add(message);
    }
}
