using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Scenarios.Clones;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Tests nodes that start on copies of the volumes of a running region, with the same names and other hosts.</summary>
[Trait("Clock", "Virtual")]
[Hazard(100)]
[Trait("Category", "Slow")]
public sealed class ClonedRegionTests
{
    private const string NeverAway = "away-after = 10 m, replace-after = 1 h";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);
    private static readonly string[] Seeds = ["n1", "n2", "n3"];

    private static string ClonesList => "akka.smr.regions.orders.members = "
        + $"[{string.Join(", ", Seeds.Select(static node => $"\"{node}={SimulatedGroup.AddressOf($"copy-{node}")}\""))}]";

    [Fact]
    public void Clone_of_a_region_reaches_neither_the_plan_nor_the_shards_of_its_source() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world);

        var copies = region.Nodes.Select(node => StartCopy(world, node, ClonesList)).ToList();

        Assert.All(copies, copy => Assert.IsType<SmrRejectedException>(Write(world, copy)));
        AssertUnaffected(world, region);
    });

    [Fact]
    [Trait("Category", "Long")]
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

    [Theory]
    [InlineData(3, "4 s")]
    [InlineData(3, "10 m")]
    [InlineData(1, "4 s")]
    [Trait("Category", "Long")]
    public void Clone_that_started_in_isolation_sends_nothing_to_the_addresses_in_its_copied_plan(int copied, string awayAfter) =>
        SimulatedWorld.Run(3, world =>
    {
        var region = Start(world, $"away-after = {awayAfter}, replace-after = 1 h");
        region.RunAdmin(static client => client.PauseRebalancing());
        Assert.True(world.RunUntil(Smr.Get(world["n1"].System).Client("orders.0").TakeSnapshot(), Long).IsDone);
        var copies = Seeds.Take(copied).Select(node => StartCopy(world, node, ClonesList)).ToList();
        var machines = Seeds.Take(copied).Select(static node => $"copy-{node}").ToList();
        var proxy = world.AddNode("copy-proxy", ConfigurationFactory.ParseString(ClonesList).WithFallback(world["n4"].Given)).Start();
        var cut = world.Network.Across([.. machines, "copy-proxy"], region.Nodes).Partition();
        world.RunFor(TimeSpan.FromSeconds(20));
        List<(ActorSystem, IActorRef)> callers = [copies[0], (proxy, Smr.Get(proxy).StartAggregatesProxy("orders"))];
        world.RunFor(TimeSpan.FromSeconds(2));

        // Without a leader, the proxies try every address that they know.
        machines.Skip(1).ToList().ForEach(machine => world[machine].Kill());
        var answers = new List<object>();
        foreach (var (system, entry) in callers)
        {
            var collector = system.ActorOf(Props.Create(() => new Collector(answers)));
            for (var id = 0; id < 8; id++)
                entry.Tell(new ShardingEnvelope($"id-{id}", new Add(100)), collector);
        }

        cut.Heal();
        world.RunUntil(() => answers.Count == 8 * callers.Count, Long);

        Assert.All(answers, static answer => Assert.IsType<Status.Failure>(answer));

        // A new replica of the clone would not be refused as a copy, so no replica may contact the node that was not copied.
        if (copied == 3)
            Assert.All(Enumerable.Range(1, 2).Where(shard => region.HasReplica(shard, "n4")), AssertSeesNoCopy);
        Assert.All(Enumerable.Range(0, 8), id => Assert.Equal(1, region.Ask<int>($"id-{id}", new Add(1))));

        void AssertSeesNoCopy(int shard) => Assert.Null(region.StatusOf(shard, "n4").CopyWarning);
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Clone_finishes_a_copied_split_with_its_own_shards() => SimulatedWorld.Run(4, world =>
    {
        var region = Start(world);
        region.RunAdmin(static client => client.Split(1));
        var copies = region.Nodes.Select(node => StartCopy(world, node, ClonesList)).ToList();
        var cut = world.Network.Across([.. region.Nodes.Select(static node => $"copy-{node}")], region.Nodes).Partition();
        world.RunFor(TimeSpan.FromSeconds(30));

        var plan = world.RunUntil(Smr.Get(copies[0].System).Region("orders").Plan(), Long).Value!;
        cut.Heal();

        Assert.Contains(3, plan.Slices);
        Assert.All(copies, copy => Assert.Null(Write(world, copy)));
        AssertUnaffected(world, region);
    });

    [Fact]
    public void Recovery_of_a_clone_is_refused_while_replicas_of_its_source_answer() => SimulatedWorld.Run(3, world =>
    {
        var region = Start(world, "replace-after = 1 h");
        var (copies, cut) = StartIsolated(world, region, Seeds);
        world["copy-n2"].Kill();
        world["copy-n3"].Kill();
        cut.Heal();

        var refused = Assert.Throws<SmrRejectedException>(() => Recover(world, copies[0].System));

        Assert.Contains("separate their networks", refused.Message, StringComparison.Ordinal);
        AssertUnaffected(world, region);
    });

    [Fact]
    public void Cuts_and_clients_of_a_clone_use_no_unconfirmed_address() => SimulatedWorld.Run(3, world =>
    {
        var region = Start(world, NeverAway);
        var (copies, cut) = StartIsolated(world, region, Seeds);
        var smr = Smr.Get(copies[0].System);
        var participant = new RegionParticipant(smr.Client("orders.0"), RegionExtension.Of(smr.System).GroupsOf("orders"));
        world["copy-n2"].Kill();
        cut.Heal();
        world.RunFor(TimeSpan.FromSeconds(3));

        var scope = world.RunUntil(participant.Describe(CancellationToken.None), Long);
        var inspected = world.RunUntil(smr.Region("orders").InspectSurvivors(), Long);

        Assert.Contains(inspected.Warnings, static warning => warning.Contains("another cluster", StringComparison.Ordinal));
        Assert.DoesNotContain(SimulatedGroup.AddressOf("n4"), scope.Groups.SelectMany(static group => group.Addresses));
        AssertWritesStayInClone(world, region, copies[0]);
    });

    [Fact]
    public void Client_uses_no_unlisted_address_before_its_node_has_a_plan() => SimulatedWorld.Run(3, world =>
    {
        var region = Start(world);
        var copied = region.RunAdmin(static client => client.Plan());
        var system = world.AddNode("copy-proxy", ConfigurationFactory.ParseString(ClonesList).WithFallback(world["n4"].Given)).Start();
        Smr.Get(system).StartAggregatesProxy("orders");

        var shard = RegionExtension.Of(system).GroupsOf("orders").ClientOf(1, copied);

        Assert.False(world.RunUntil(shard.TransferLeadership(""), Long).IsDone);
    });

    /// <summary>With the lower limit, the plan is read in pages.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("group.max-command-bytes = 700")]
    public void New_node_of_a_clone_neither_joins_nor_writes_to_its_source(string limit) => SimulatedWorld.Run(3, world =>
    {
        var region = Start(world, $"{NeverAway}\n{limit}");

        // This node never runs, so its copy has an empty disk.
        world.AddNode("n7", ConfigurationFactory.ParseString("akka.smr.node-name = n7").WithFallback(world["n1"].Given));
        var (nodes, cut) = StartIsolated(world, region, [.. Seeds, "n7"]);

        cut.Heal();
        world.RunFor(TimeSpan.FromSeconds(5));

        AssertWritesStayInClone(world, region, nodes[^1]);
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Copy_that_was_recovered_in_isolation_does_not_supersede_its_source() => SimulatedWorld.Run(3, world =>
    {
        var region = Start(world, "replace-after = 1 h");
        var (copies, cut) = StartIsolated(world, region, ["n3"]);
        Recover(world, copies[0].System);

        cut.Heal();
        world.RunFor(TimeSpan.FromSeconds(15));

        AssertWritesStayInClone(world, region, copies[0]);
    });

    private static (List<(ActorSystem System, IActorRef Region)> Copies, Links Cut) StartIsolated(
        SimulatedWorld world, SimulatedRegion region, string[] nodes)
    {
        var copies = nodes.Select(node => StartCopy(world, node, ClonesList)).ToList();
        var cut = world.Network.Across([.. nodes.Select(static node => $"copy-{node}")], region.Nodes).Partition();
        world.RunFor(TimeSpan.FromSeconds(15));
        return (copies, cut);
    }

    private static void Recover(SimulatedWorld world, ActorSystem system)
    {
        var client = Smr.Get(system).Region("orders");
        var options = new RecoveryOptions { MissingMembersAreStopped = true, AcceptLossOfShards = [1, 2] };
        world.RunUntil(client.Recover(world.RunUntil(client.InspectSurvivors(), Long), options), Long);
    }

    private static void AssertWritesStayInClone(SimulatedWorld world, SimulatedRegion source, (ActorSystem, IActorRef) clone) =>
        Assert.All(["id-0", "id-1"], id =>
        {
            Write(world, clone, id);
            Assert.Equal(1, source.Ask<int>(id, new Add(1)));
        });

    private static SimulatedRegion Start(SimulatedWorld world, string settings = "")
    {
        var region = new SimulatedRegion(world, 4, settings).StartAll();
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
    private static Exception? Write(SimulatedWorld world, (ActorSystem System, IActorRef Region) copy, string id = "a")
    {
        var answers = new List<object>();
        copy.Region.Tell(new ShardingEnvelope(id, new Add(100)), copy.System.ActorOf(Props.Create(() => new Collector(answers))));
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
