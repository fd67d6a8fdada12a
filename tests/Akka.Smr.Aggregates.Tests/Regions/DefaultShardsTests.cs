using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>A new region has the fewest shards that use all its nodes, unless the number is set. Other regions keep their shards.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class DefaultShardsTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData("members = [\"n1=akka.tcp://a@h:1\"]", 1)]
    [InlineData("members = [\"n1=akka.tcp://a@h:1\", \"n2=akka.tcp://a@h:2\"]", 1)]
    [InlineData("members = [\"n1=akka.tcp://a@h:1\", \"n2=akka.tcp://a@h:2\"], replicas = 1", 2)]
    [InlineData("expect-nodes = 3, group.follow-cluster = on", 1)]
    [InlineData("expect-nodes = 4", 2)]
    [InlineData("expect-nodes = 6", 2)]
    [InlineData("expect-nodes = 5, replicas = 5", 1)]
    [InlineData("expect-nodes = 5, shards = 32", 32)]
    public void Shard_count_follows_the_initial_nodes_unless_it_is_set(string hocon, int shards) =>
        Assert.Equal(shards, Read(hocon).Shards);

    [Fact]
    public void Default_shard_count_follows_nodes_that_are_set_in_code() => Assert.Equal(3, (Read("") with { ExpectNodes = 7 }).Shards);

    [Fact]
    public void Default_shards_give_every_initial_node_a_replica() => Assert.All(Enumerable.Range(1, 20), static count =>
    {
        var nodes = Enumerable.Range(1, count).Select(static node => new RegionNode($"n{node}", $"akka.tcp://a@h:{node}", "")).ToList();
        var settings = Read($"expect-nodes = {count}");
        var coordinator = new RegionGroup(0, [.. nodes.Take(settings.CoordinatorCount).Select(static node => node.Name)]);

        var plan = InitialPlacement.Of(new RegionPlan { Nodes = nodes, Replicas = 3, Groups = [coordinator] }, settings.Shards);

        Assert.Equal(count, plan.Groups.SelectMany(static group => group.Members).Distinct().Count());
    });

    [Theory]
    [InlineData("", 1, 32_000)]
    [InlineData("", 4, 8000)]
    [InlineData("", 32, 1000)]
    [InlineData("", 256, 1000)]
    [InlineData("awake-aggregates = 7", 4, 7)]
    public void Few_shards_keep_as_many_aggregates_active_as_32_shards(string hocon, int shards, int perShard)
    {
        var plan = new RegionPlan { Slices = [.. Enumerable.Range(0, Slices.Count).Select(slice => Slices.InitialShardOf(slice, shards))] };

        var machine = ShardActors.Of(Props.Create<Ledger>(), effects: null, Read(hocon)).Machine(1, plan);

        Assert.Equal(perShard, machine.Arguments.OfType<ShardOptions>().Single().MaxActive);
    }

    [Fact]
    public void New_region_on_three_nodes_has_one_shard_and_splits_when_it_grows() => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3, "shards = 0, growth { weigh-interval = 1 s, split-above-bytes = 4 KiB }").StartAll();
        Assert.Equal(["n1", "n2", "n3"], Assert.Single(region.RunAdmin(admin => admin.Plan()).Shards).Members.Order());

        AppendToAll(region, 1);
        region.Until(plan => plan.Slices.Distinct().Count() > 1 && !plan.IsMoving, Long);

        AssertAllHave(region, [1]);
    });

    [Fact]
    public void Region_keeps_its_shards_while_nodes_restart_with_another_default() => SimulatedWorld.Run(2, world =>
    {
        var region = new SimulatedRegion(world, 3, "shards = 8, growth { weigh-interval = 1 s, merge-after = 2 s }").StartAll();
        var before = region.RunAdmin(admin => admin.Plan()).Slices;

        foreach (var (index, node) in region.Nodes.Index())
        {
            region.Kill(node);
            world[node].Reconfigure(ConfigurationFactory.ParseString("akka.smr.regions.orders.shards = 0"));
            region.Start(node);
            world.RunFor(TimeSpan.FromSeconds(10));
            AppendToAll(region, index);
        }

        Assert.Equal(before, region.RunAdmin(admin => admin.Plan()).Slices);
        AssertAllHave(region, [0, 1, 2]);
    });

    [Theory]
    [InlineData("n1")]
    [InlineData("n3")]
    [Trait("Category", "Long")]
    public void Nodes_that_disagree_about_the_shard_count_bootstrap_one_region(string odd) => SimulatedWorld.Run(3, world =>
    {
        var region = new SimulatedRegion(world, 3, "shards = 0");
        world[odd].Reconfigure(ConfigurationFactory.ParseString("akka.smr.regions.orders.shards = 8"));
        region.StartAll();

        AppendToAll(region, 1);

        Assert.True(region.RunAdmin(admin => admin.Plan()).InitialShards is 1 or 8);
        AssertAllHave(region, [1]);
    });

    private static IEnumerable<string> Ids => Enumerable.Range(0, 90).Select(static number => $"order-{number}");

    private static RegionSettings Read(string hocon) =>
        RegionSettings.Create("orders", ConfigurationFactory.ParseString($"akka.smr.regions.orders {{ {hocon} }}"));

    private static void AppendToAll(SimulatedRegion region, int number)
    {
        foreach (var (index, id) in Ids.Index())
            region.Ask<object>(id, new Add(number), region.Nodes[index % 3]);
    }

    private static void AssertAllHave(SimulatedRegion region, int[] numbers)
    {
        foreach (var (index, id) in Ids.Index())
            Assert.Equal(numbers, region.Ask<History>(id, new GetHistory(), region.Nodes[(index + 1) % 3]).Numbers);
    }
}
