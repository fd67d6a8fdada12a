using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.TestKit.Scenarios.Zones;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Zones.ZoneWorld;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>Adds a first group to a cluster, or a second one where nodes have <c>bootstrap = join</c>.</summary>
public sealed class AddedGroupTests
{
    private const string Added = "added";

    private static readonly string[] Nodes = ["a1", "a2", "a3"];

    [Fact]
    public void Joining_members_bootstrap_a_new_group_and_an_unlisted_one_is_ready_as_its_proxy() => Run((world, group) =>
    {
        Deploy(world, group, listed: 2, Nodes);

        Assert.True(group.Await(ClientOn(world, "a3").Execute<int>(new Increment())).IsDone);
        Assert.Contains("forwards its requests", ExemptionOn(world, group, "a3"), StringComparison.Ordinal);
    });

    [Fact]
    public void Wiped_nodes_with_join_bootstrap_nothing_and_are_not_ready() => Run((world, group) =>
    {
        Array.ForEach(Nodes, node => Wipe(world, node));

        Deploy(world, group, listed: 3, Nodes);

        Assert.All(Nodes, node => Assert.Empty(group.Await(ClientOn(world, node).Status()).Members));
        Assert.All(Nodes, node => Assert.Null(ExemptionOn(world, group, node)));
    });

    [Fact]
    public void Replacement_does_not_bootstrap_a_group_whose_only_survivor_is_unlisted() => Run((world, group) =>
    {
        Deploy(world, group, listed: 1, Nodes);
        Assert.True(group.Await(ClientOn(world, "a1").AddMember("a3", SimulatedGroup.AddressOf("a3"))).IsDone);
        Assert.True(group.Await(ClientOn(world, "a3").RemoveMember("a1")).IsDone);
        Wipe(world, "a1");
        Deploy(world, group, listed: 1, "a1");

        Assert.True(group.Await(group["a2"].AddMember("a1", SimulatedGroup.AddressOf("a1"))).IsDone);
        world.RunFor(Seconds(10));

        Assert.Equal("Founding", group.Await(ClientOn(world, "a1").Status()).Role);
        Assert.Null(ExemptionOn(world, group, "a1"));
    });

    [Fact]
    public void Every_node_backs_up_the_rest_while_a_new_group_waits_for_its_members() => Run((world, group) =>
    {
        Deploy(world, group, listed: 3, "a3");

        Assert.All(Nodes, node => Assert.Equal([Added], group.Await(Smr.Get(world[node].System).Backup(Stream.Null)).Omitted));
    });

    [Fact]
    public void Backup_keeps_a_group_that_is_being_removed_while_a_slow_member_completes_its_majority() => SimulatedWorld.Run(1, world =>
    {
        var group = new ZoneWorld(world, "a1 a2 a3 a4");
        Deploy(world, group, listed: 3, [.. Nodes, "a4"]);
        group.Start("a3");
        world.RunFor(Seconds(10));
        foreach (var client in new[] { group["a1"], ClientOn(world, "a1") })
            Assert.True(group.Await(client.TransferLeadership("a1")).IsDone);
        world.Network.Between("a4", "a2").Delay(Latency.Of(Seconds(0.3)));

        Assert.Empty(group.Await(Smr.Get(world["a4"].System).Backup(Stream.Null)).Omitted);
    });

    [Fact]
    public void Updated_nodes_stay_ready_while_a_rolling_update_adds_the_first_group() => SimulatedWorld.Run(1, world =>
    {
        var members = string.Join(", ", Nodes.Select(static node => $"\"{node}={SimulatedGroup.AddressOf(node)}\""));
        foreach (var node in Nodes)
        {
            var settings = ConfigurationFactory.ParseString($"akka.smr {{ node-name = {node}, groups.{Added}.members = [{members}] }}");
            world.AddNode(node, settings.WithFallback(SimulatedGroup.NodeSettings)).Start();
        }

        for (var updated = 0; updated < Nodes.Length; updated++)
        {
            Assert.All(Nodes[..updated], node => Assert.Contains("is new", Exemption(node), StringComparison.Ordinal));
            world[Nodes[updated]].Crash();
            Assert.All(Nodes[..updated], node => Assert.Contains("is new", Exemption(node), StringComparison.Ordinal));
            var smr = Smr.Get(world[Nodes[updated]].Start());
            world.RunFor(Seconds(2));
            Assert.All(Nodes[..updated], node => Assert.Contains("is new", Exemption(node), StringComparison.Ordinal));
            smr.Start(Added, Props.Create<NamedCounter>(Nodes[updated], 1));
            world.RunFor(Seconds(2));
            _ = Exemption(Nodes[updated]);
            world.RunFor(Seconds(10));
        }

        Assert.True(world.RunUntil(ClientOn(world, "a1").Execute<int>(new Increment()), Seconds(30)).IsDone);
        world["a2"].Crash();
        world["a3"].Crash();
        Assert.Null(Exemption("a1"));
        world["a3"].Start();
        world.RunFor(Seconds(10));
        Assert.Null(Exemption("a1"));

        string? Exemption(string node) =>
            world.RunUntil(Smr.Get(world[node].System).Rollout.FindExemption(Added, isRegion: false, CancellationToken.None), Seconds(30));
    });

    private static void Run(Action<SimulatedWorld, ZoneWorld> script) =>
        SimulatedWorld.Run(1, world => script(world, new ZoneWorld(world, string.Join(' ', Nodes))));

    private static void Wipe(SimulatedWorld world, string node)
    {
        world[node].Crash();
        world[node].Disk.Wipe();
    }

    /// <summary>Restarts nodes with <c>bootstrap = join</c> and the second group, whose list has the first few nodes.</summary>
    private static void Deploy(SimulatedWorld world, ZoneWorld group, int listed, params string[] nodes)
    {
        world.RunFor(Seconds(1));
        foreach (var node in nodes)
        {
            world[node].Reconfigure("akka.smr.group.bootstrap = join");
            group.Start(node);
            var settings = GroupSettings.Create(Name, world[node].System.Settings.Config);
            Smr.Get(world[node].System)
                .Start(settings with { Name = Added, Members = [.. settings.Members.Take(listed)] }, Props.Create<NamedCounter>(node, 1));
        }

        world.RunFor(Seconds(10));
    }

    private static SmrClient ClientOn(SimulatedWorld world, string node) => Smr.Get(world[node].System).Client(Added);

    private static string? ExemptionOn(SimulatedWorld world, ZoneWorld group, string node) =>
        group.Await(Smr.Get(world[node].System).Rollout.FindExemption(Added, isRegion: false, CancellationToken.None));
}
