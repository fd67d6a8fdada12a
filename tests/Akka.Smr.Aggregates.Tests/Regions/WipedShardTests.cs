using Akka.Smr.Aggregates.Model;
using Akka.Smr.Replicas;
using Akka.Smr.Runtime.Names;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Regions.RecoverySteps;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Groups of a region whose members return with empty storage, before any load was measured. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
[Hazard(102)]
public sealed class WipedShardTests : IDisposable
{
    private const string Unmeasured = "replace-after = 1 h, growth.weigh-interval = 1 h";
    private const string OneReplica = $"replicas = 1, {Unmeasured}";

    private static readonly string InSecondShard = Array.Find(Ids, static id => Slices.Of(id) >= 512)!;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-wiped-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Shard_whose_members_are_wiped_after_its_first_command_does_not_start_empty(int wiped) => SimulatedWorld.Run(1, world =>
    {
        var region = Started(new SimulatedRegion(world, 6, $"{Unmeasured}\n{Listing(6)}"));
        var plan = region.RunAdmin(static client => client.Plan());
        var shard = plan.Groups.Skip(1).First(group => plan.Groups[0].Members.Except(group.Members).Count() >= 3);
        var id = Array.Find(Ids, id => plan.Slices[Slices.Of(id)] == shard.Number)!;
        Assert.Equal(1, region.Ask<int>(id, new Add(1)));

        foreach (var node in shard.Members.Take(wiped))
            region.Start(node, wiped: true);
        world.RunFor(TimeSpan.FromSeconds(15));

        Assert.All(region.Nodes, node => Assert.Throws<SmrRejectedException>(() => region.Ask<History>(id, new GetHistory(), node)));
    });

    [Fact]
    public void Shard_takes_no_command_until_the_plan_has_recorded_its_bootstrap() => SimulatedWorld.Run(2, world =>
    {
        var region = new SimulatedRegion(world, 3, OneReplica);
        region.Nodes.ToList().ForEach(node => region.Start(node));
        world.RunUntil(() => region.Nodes.Any(node => region.HasReplica(2, node)), Long);
        var host = region.Nodes.Single(node => region.HasReplica(2, node));
        foreach (var node in region.Nodes)
            world[node].System.ActorSelection($"/system/{GroupPaths.Replica("orders.0")}").Tell(DeactivateReplica.Instance);

        var refused = Assert.Throws<SmrRejectedException>(() => region.Ask<int>(InSecondShard, new Add(1), host));

        Assert.Contains("the plan has not recorded that yet", refused.Message, StringComparison.Ordinal);
        Assert.Equal("Leader", region.StatusOf(2, host).Role);
        region.RestartAll();
        region.Until(static plan => plan.Find(2)!.IsBootstrapped, Long);
        Assert.Equal(1, region.Ask<int>(InSecondShard, new Add(1), host));
    });

    [Fact]
    public void Wiped_member_does_not_bootstrap_from_the_plan_of_a_lagging_replica() => SimulatedWorld.Run(3, world =>
    {
        // The fourth node has a shard, and is no member of group 0.
        var region = new SimulatedRegion(world, 4, $"{OneReplica}, shards = 4\n{Listing(4)}");
        region.Nodes.ToList().ForEach(node => region.Start(node));
        world.RunUntil(() => Enumerable.Range(1, 4).Any(shard => region.HasReplica(shard, "n4")), Long);
        var number = Enumerable.Range(1, 4).First(shard => region.HasReplica(shard, "n4"));
        world.Network.Across(["n4"], ["n1", "n2", "n3"]).Partition();
        world.RunFor(TimeSpan.FromSeconds(2));
        world.Network.Across(["n3"], ["n1", "n2", "n4"]).Partition();
        world.Network.Across(["n4"], ["n1", "n2"]).Heal();
        region.Until(plan => plan.Find(number)!.IsBootstrapped, Long);

        region.Kill("n1");
        region.Kill("n2");
        world.Network.Across(["n3"], ["n4"]).Heal();
        region.Start("n4", wiped: true);
        world.RunUntil(() => region.HasReplica(number, "n4"), Long);
        world.RunFor(TimeSpan.FromSeconds(10));

        Assert.Equal("Founding", region.StatusOf(number, "n4").Role);
    });

    [Fact]
    public void New_shard_of_a_split_is_recorded_before_it_gets_a_slice() => SimulatedWorld.Run(4, world =>
    {
        var region = Filled(world, OneReplica);
        world.Network.Across(["n1"], ["n2"], ["n3"]).Delay(Latency.Of(TimeSpan.FromMilliseconds(20)));
        var plan = region.RunAdmin(static client => client.Split(1));
        var (source, target) = (plan.Find(1)!.Members[0], plan.Find(3)!.Members[0]);
        Assert.NotEqual(source, target);
        while (SlicesServedBy(world, source, 1).Count > 500)
            world.RunFor(TimeSpan.FromMilliseconds(50));
        Assert.True(region.RunAdmin(static client => client.Plan()).Find(3)!.IsUnused);

        AssertStaysLost(world, region, 3);
    });

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Shards_of_a_merge_are_not_bootstrapped_again(int shard) => SimulatedWorld.Run(5, world =>
    {
        var region = Filled(world, OneReplica);
        region.RunAdmin(static client => client.PauseRebalancing());
        region.RunAdmin(static client => client.Merge(2, into: 1));
        region.Until(static plan => !plan.IsMoving, Long);

        AssertStaysLost(world, region, shard);
    });

    [Fact]
    public void Restored_shard_is_not_restored_a_second_time()
    {
        var file = Path.Combine(_folder.FullName, "orders.backup").Replace('\\', '/');
        SimulatedWorld.Run(6, world => world.RunUntil(Filled(world, OneReplica).Operator("n1").Backup(file), Long));
        SimulatedWorld.Run(7, world =>
        {
            var region = Started(new SimulatedRegion(world, 3, $"{OneReplica}\nrestore-from = \"{file}\""));
            Assert.Equal(2, region.Ask<int>(InSecondShard, new Add(2)));

            AssertStaysLost(world, region, 2);
        });
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Restored_shard_is_recorded_by_the_resume_if_its_member_cannot_reach_group_0()
    {
        const string FourShards = $"{OneReplica}, shards = 4";
        var file = Path.Combine(_folder.FullName, "orders.backup").Replace('\\', '/');
        SimulatedWorld.Run(12, world => world.RunUntil(Filled(world, FourShards).Operator("n1").Backup(file), Long));
        SimulatedWorld.Run(13, world =>
        {
            // The fourth node has a shard, and is no member of group 0. The fifth reaches both.
            var region = new SimulatedRegion(world, 5, $"{FourShards}\n{Listing(4)}\nrestore-from = \"{file}\"");
            region.Nodes.Take(4).ToList().ForEach(node => region.Start(node));
            world.RunUntil(() => Enumerable.Range(1, 4).Any(shard => region.HasReplica(shard, "n4")), Long);
            var number = Enumerable.Range(1, 4).First(shard => region.HasReplica(shard, "n4"));
            world.Network.Across(["n4"], ["n1", "n2", "n3"]).Partition();
            region.StartProxy("n5");
            world.RunFor(TimeSpan.FromSeconds(2));
            Assert.False(region.RunAdmin(static client => client.Plan()).Find(number)!.IsBootstrapped);

            Assert.True(region.RunAdmin(_ => region.Operator("n5").ResumeAfterRestore()));

            region.Kill("n4");
            world.Network.Across(["n4"], ["n1", "n2", "n3"]).Heal();
            AssertStaysLost(world, region, number);
        });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public void Region_whose_group_0_was_wiped_serves_nothing_until_the_surviving_node_is_given_up(bool restartsSurvivor) =>
        SimulatedWorld.Run(9, world =>
    {
        var region = new SimulatedRegion(world, 4, Unmeasured).StartAll();
        Assert.Equal(1, region.Ask<int>(InSecondShard, new Add(1)));
        region.Until(static plan => plan is { Nodes.Count: 4, IsMoving: false }, Long);

        region.Nodes.Take(3).ToList().ForEach(region.Kill);
        if (restartsSurvivor)
            region.Start("n4");
        region.Nodes.Take(3).ToList().ForEach(node => region.Start(node, wiped: true));
        world.RunFor(TimeSpan.FromSeconds(15));

        Assert.All(region.Nodes, node => Assert.Contains(
            "had an earlier plan: n4.",
            Assert.Throws<SmrRejectedException>(() => region.Ask<History>(InSecondShard, new GetHistory(), node)).Message,
            StringComparison.Ordinal));
        region.Kill("n4");
        world.RunFor(TimeSpan.FromSeconds(5));
        region.RunAdmin(static client => client.Drain("n4"));
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(1, region.Ask<int>(InSecondShard, new Add(2)));
    });

    [Fact]
    public void Surviving_node_reports_its_plan_before_a_wiped_group_0_has_new_shards() => SimulatedWorld.Run(10, world =>
    {
        var region = new SimulatedRegion(world, 4, $"{Unmeasured}, beacon-interval = 1 m, away-after = 10 m").StartAll();
        region.Until(static plan => plan is { Nodes.Count: 4, IsMoving: false }, Long);
        Assert.Equal(1, region.Ask<int>(InSecondShard, new Add(1), "n4"));

        region.Nodes.Take(3).ToList().ForEach(region.Kill);
        world.RunFor(TimeSpan.FromSeconds(100));
        region.Nodes.Take(3).ToList().ForEach(node => region.Start(node, wiped: true));

        Assert.Equal(["n4"], region.Until(static plan => plan.NodesWithOtherPlan.Count > 0, TimeSpan.FromSeconds(3)).NodesWithOtherPlan);
    });

    /// <summary>Only n3 has a replica of the old group 0. It reads the old plan from the snapshot that it took when it stopped.</summary>
    [Theory]
    [InlineData("n3")]
    [InlineData("n4")]
    [Trait("Category", "Long")]
    public void Node_that_returns_with_data_from_before_a_restore_stays_out_and_stops_nothing(string old) => SimulatedWorld.Run(11, world =>
    {
        var file = Path.Combine(_folder.FullName, "orders.backup").Replace('\\', '/');
        var region = new SimulatedRegion(world, 4, Unmeasured).StartAll();
        region.Until(static plan => plan is { Nodes.Count: 4, IsMoving: false }, Long);
        Assert.Equal(1, region.Ask<int>(InSecondShard, new Add(1), "n4"));
        world.RunUntil(region.Operator("n1").Backup(file), Long);
        world.RunUntil(world[old].Leave(), Long);
        region.Nodes.ToList().ForEach(region.Kill);
        var restored = region.Nodes.Where(node => node != old).ToList();
        var members = string.Join(", ", restored.Select(static node => $"\"{node}=akka.tcp://sim@{node}:2552\""));
        foreach (var node in restored)
        {
            world[node].Reconfigure($"akka.smr.regions.orders {{ restore-from = \"{file}\", members = [{members}] }}");
            region.Start(node, wiped: true);
        }

        region.Until(static plan => plan.IsFounded, Long);
        region.Start(old);
        world.RunFor(TimeSpan.FromSeconds(10));

        Assert.Equal(2, region.Ask<int>(InSecondShard, new Add(2), "n1"));
        Assert.Null(region.RunAdmin(static client => client.Plan()).Find(old));
        var refused = Assert.Throws<SmrRejectedException>(() => region.Ask<History>(InSecondShard, new GetHistory(), old));
        Assert.Contains("from before the region was restored", refused.Message, StringComparison.Ordinal);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Node_that_runs_with_old_storage_during_a_restore_stops_only_itself(bool isPaused) => SimulatedWorld.Run(12, world =>
    {
        var file = Path.Combine(_folder.FullName, "orders.backup").Replace('\\', '/');
        var region = new SimulatedRegion(world, 4, Unmeasured).StartAll();
        region.Until(static plan => plan is { Nodes.Count: 4, IsMoving: false }, Long);
        world.RunUntil(region.Operator("n1").Backup(file), Long);
        if (isPaused)
            world["n4"].Pause();
        region.Nodes.Take(3).ToList().ForEach(region.Kill);
        foreach (var node in region.Nodes.Take(3))
        {
            world[node].Reconfigure($"akka.smr.regions.orders.restore-from = \"{file}\"");
            region.Start(node, wiped: true);
        }

        region.Until(static plan => plan.IsFounded, Long);
        if (isPaused)
            world["n4"].Resume();
        region.Until(static plan => plan.NodesWithOtherPlan.Count > 0, Long);
        world.RunFor(TimeSpan.FromSeconds(5));

        Assert.Equal(1, region.Ask<int>(InSecondShard, new Add(1), "n1"));
        var refused = Assert.Throws<SmrRejectedException>(() => region.Ask<History>(InSecondShard, new GetHistory(), "n4"));
        Assert.Contains("from before the region was restored", refused.Message, StringComparison.Ordinal);
    });

    private static string Listing(int nodes) =>
        $"members = [{string.Join(", ", Enumerable.Range(1, nodes).Select(static n => $"\"n{n}=akka.tcp://sim@n{n}:2552\""))}]";

    private static SimulatedRegion Started(SimulatedRegion region)
    {
        region.Nodes.ToList().ForEach(node => region.Start(node));
        region.Until(static plan => plan.IsFounded, Long);
        return region;
    }

    /// <summary>Wipes the only member of a shard, and checks that its replica keeps looking for the shard.</summary>
    private static void AssertStaysLost(SimulatedWorld world, SimulatedRegion region, int shard)
    {
        var node = Assert.Single(region.RunAdmin(static client => client.Plan()).Find(shard)!.Members);
        region.Start(node, wiped: true);
        world.RunFor(TimeSpan.FromSeconds(15));
        Assert.Equal("Founding", region.StatusOf(shard, node).Role);
    }
}
