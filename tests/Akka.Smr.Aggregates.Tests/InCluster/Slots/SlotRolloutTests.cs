using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Node;
using Akka.Smr.Storage.Slots;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.Slots.SlotWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>Tests deployments whose nodes claim slots in a shared database.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class SlotRolloutTests
{
    private static readonly TimeSpan BetweenCalls = TimeSpan.FromMilliseconds(500);

    [Fact]
    public void No_call_fails_in_a_surge_rollout_and_only_claims_accumulate() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new SlotWorld(world).Add("a1", "a2", "a3").AwaitMembers("a1", "a2", "a3").Write("a1");
        var streams = world["a1"].Disk.PersistenceIds;

        for (var next = 1; next <= 3; next++)
        {
            cluster.Add($"b{next}");
            world.RunFor(TimeSpan.FromSeconds(3));
            Assert.Equal([SimulatedGroup.AddressOf($"b{next}")], cluster.StatusOf($"b{next}").Spares);
            var left = world[$"a{next}"].Leave();
            for (var afterwards = 0; afterwards < 6; afterwards += left.IsCompleted ? 1 : 0)
            {
                cluster.Write($"b{next}");
                world.RunFor(BetweenCalls);
            }

            // The slot was released, so its successor has not waited for it to expire.
            Assert.NotNull(cluster.MemberOn($"b{next}"));
            cluster.AwaitMembers($"b{next}");
        }

        cluster.AssertHasAllWrites("b1");
        Assert.Equal(streams, world["b1"].Disk.PersistenceIds);
        Assert.Equal(["orders-1", "orders-2", "orders-3"], cluster.StatusOf("b1", Region).Slots.Select(static slot => slot.Member));
    });

    [Fact]
    public void Holder_releases_its_slot_although_a_final_snapshot_does_not_end() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new SlotWorld(world, hasRegion: false).Add("a1", "a2", "a3").AwaitMembers("a1", "a2", "a3").Add("b1");
        var system = world["a1"].System;
        var silent = system.ActorOf(Props.Empty);
        system.ActorSelection("/system/smr").Tell(new GroupStarted(new GroupSettings { Name = "slow" }, silent, silent));

        var left = world["a1"].Leave();
        world.RunUntil(() => left.IsCompleted, Long);
        world.RunFor(SlotExpiry.Timeout / 3);

        Assert.NotNull(cluster.MemberOn("b1"));
    });

    [Fact]
    public void Balancing_returns_no_leadership_to_a_node_that_is_shutting_down() => SimulatedWorld.Run(1, world =>
    {
        const string Shard = $"{Region}.1";
        string[] nodes = ["a1", "a2", "a3"];
        var cluster = new SlotWorld(world) { Settings = $"akka.smr.regions.{Region} {{ beacon-interval = 1 s, away-after = 4 s }}" };
        cluster.Add(nodes).AwaitMembers(nodes);
        world.RunFor(TimeSpan.FromSeconds(10));
        var preferred = nodes.Single(node => cluster.ReplicaOn(node, Shard).Role == "Leader");
        var term = cluster.ReplicaOn(preferred, Shard).Term;
        var never = new TaskCompletionSource<Done>();
        CoordinatedShutdown.Get(world[preferred].System).AddTask(CoordinatedShutdown.PhaseClusterExiting, "slow", () => never.Task);

        _ = world[preferred].Leave();
        world.RunFor(TimeSpan.FromSeconds(8));

        Assert.Equal(term + 1, cluster.ReplicaOn(nodes.First(node => node != preferred), Shard).Term);
    });

    [Fact]
    public void No_call_fails_when_all_slots_change_hands_at_once() => SimulatedWorld.Run(6, world =>
    {
        var cluster = new SlotWorld(world).Add("a1", "a2", "a3").AwaitMembers("a1", "a2", "a3").Write("a1").Add("b1", "b2", "b3");
        world.RunFor(TimeSpan.FromSeconds(3));

        var left = world.Nodes.Take(3).Select(static node => node.Leave()).ToList();
        for (var afterwards = 0; afterwards < 6; afterwards += left.TrueForAll(static task => task.IsCompleted) ? 1 : 0)
        {
            cluster.Write($"b{(afterwards % 3) + 1}");
            world.RunFor(BetweenCalls);
        }

        cluster.AwaitMembers("b1", "b2", "b3").AssertHasAllWrites("b1");
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Failed_holder_gives_each_spare_one_chance(bool failsEverywhere) => SimulatedWorld.Run(11, world =>
    {
        var cluster = new SlotWorld(world, hasRegion: false)
        {
            StateMachineOn = node => node == "a3" || (failsEverywhere && node == "b1")
                ? Actor.Props.Create<WrongNumberList>()
                : Actor.Props.Create<NumberList>(),
        };
        cluster.Add("a1", "a2", "a3").AwaitMembers("a1", "a2", "a3");
        var member = cluster.MemberOn("a3");
        Assert.True(cluster.Await(cluster["a1"].Client(Group).TransferLeadership(cluster.MemberOn("a1")!)).IsDone);
        cluster.Write("a1");
        world.RunFor(TimeSpan.FromSeconds(15));
        Assert.Equal(ReplicaFault.Diverged, cluster.ReplicaOn("a3").FaultKind);

        cluster.Add("b1");

        world.RunUntil(() => cluster.MemberOn("b1") == member, Long);
        var holder = failsEverywhere ? "a3" : "b1";
        world.RunUntil(() => cluster.MemberOn(holder) == member, Long);
        for (var second = 0; second < 30; second++)
        {
            world.RunFor(TimeSpan.FromSeconds(1));
            Assert.Equal(member, cluster.MemberOn(holder));
        }

        Assert.Equal(failsEverywhere ? ReplicaFault.Diverged : ReplicaFault.None, cluster.ReplicaOn(holder).FaultKind);
        cluster.Write("a1").AssertHasAllWrites("a2");
    });

    [Fact]
    public void Newest_spare_gets_a_released_slot() => SimulatedWorld.Run(7, world =>
    {
        var cluster = new SlotWorld(world, size: 1, hasRegion: false).Add("a1").AwaitMembers("a1").Add("a2", "a3", "a4").Add("b1");
        world.RunFor(TimeSpan.FromSeconds(3));

        world.RunUntil(world["a1"].Leave(), Long);

        cluster.AwaitMembers("b1");
    });

    [Fact]
    public void New_nodes_continue_after_all_were_killed() => SimulatedWorld.Run(2, world =>
    {
        var cluster = new SlotWorld(world).Add("a1", "a2", "a3").AwaitMembers("a1", "a2", "a3").Write("a1").Write("a2");
        foreach (var node in world.Nodes)
            node.Kill();

        cluster.Add("b1", "b2").AwaitMembers("b1", "b2").Write("b1");

        cluster.AssertHasAllWrites("b2");
        Assert.Single(cluster.StatusOf("b1").Slots, static slot => slot.Holder is null);
    });

    [Fact]
    public void Successor_with_the_name_of_a_running_member_waits_for_its_slot() => SimulatedWorld.Run(3, world =>
    {
        var cluster = new SlotWorld(world, size: 1, hasRegion: false);
        cluster.Define("old", "akka.smr.node-name = n1");
        cluster.Define("new", "akka.smr.node-name = n1");
        cluster.Start("old");
        cluster.AwaitMembers("old").Write("old").Start("new");
        world.RunFor(TimeSpan.FromSeconds(20));
        Assert.Null(cluster.Write("new").MemberOn("new"));

        world.RunUntil(world["old"].Leave(), Long);

        Assert.Equal("n1", cluster.AwaitMembers("new").Write("new").MemberOn("new"));
        cluster.AssertHasAllWrites("new");
    });

    [Fact]
    public void Existing_members_opt_in_and_out_by_rolling_updates() => SimulatedWorld.Run(4, world =>
    {
        string[] nodes = ["n1", "n2", "n3"];
        var cluster = new SlotWorld(world);
        foreach (var node in nodes)
        {
            cluster.Define(node, $"akka.smr {{ node-name = {node}, group.follow-cluster = off }}");
            cluster.Start(node);
        }

        cluster.AwaitMembers(nodes).Write("n1").Add("spare");
        world.RunFor(TimeSpan.FromSeconds(20));
        Assert.Null(cluster.MemberOn("spare"));
        Assert.Contains("The unused slots are kept for", cluster.StatusOf("spare").Move, StringComparison.Ordinal);
        Roll("on");
        Assert.Equal(nodes, cluster.StatusOf("n3", Region).Slots.Select(static slot => slot.Member));
        world.RunUntil(world["spare"].Leave(), Long);
        Roll("off");

        cluster.AssertHasAllWrites("n1");

        void Roll(string setting)
        {
            foreach (var node in nodes)
            {
                world.RunUntil(world[node].Leave(), Long);
                world.RunFor(TimeSpan.FromSeconds(2));
                world[node].Reconfigure(ConfigurationFactory.ParseString($"akka.smr.group.follow-cluster = {setting}"));
                cluster.Start(node);
                cluster.AwaitMembers(node).Write(node);
            }
        }
    });

    [Fact]
    public void Group_and_region_opt_out_by_a_full_stop_and_member_lists() => SimulatedWorld.Run(6, world =>
    {
        string[] pods = ["a1", "a2", "a3"];
        string[] nodes = ["n1", "n2", "n3"];
        var cluster = new SlotWorld(world).Add(pods).AwaitMembers(pods).Write("a1");
        world.RunUntil(Task.WhenAll(pods.Select(pod => world[pod].Leave())), Long);

        foreach (var node in nodes)
        {
            cluster.Define(node, $$"""
                akka.smr {
                  group.follow-cluster = off
                  groups.{{Group}} { bootstrap-expect = 0, members = [{{MembersOf(Group)}}] }
                  regions.{{Region}} { expect-nodes = 0, members = [{{MembersOf(Region)}}] }
                }
                """);
            cluster.Start(node);
        }

        cluster.AwaitMembers(nodes).Write("n1").AssertHasAllWrites("n2");

        string MembersOf(string owner) =>
            string.Join(", ", nodes.Select((node, index) => $"\"{owner}-{index + 1}={SimulatedGroup.AddressOf(node)}\""));
    });

    [Theory]
    [InlineData("akka.smr.regions.orders.state = disk", "give it the embedded journal")]
    [InlineData("akka.smr.group.snapshot-plugin-id = files, files.class = Files", "needs the member's snapshots")]
    [InlineData("akka.smr.group.tables.folder = data", "would lack these files")]
    [InlineData("akka.smr.group.lease.duration = 2 s", "could answer from its lease")]
    public void Setting_that_a_takeover_would_make_unsafe_is_refused_at_the_start(string setting, string error) =>
        SimulatedWorld.Run(5, world =>
        {
            var smr = Smr.Get(new SlotWorld(world).Define("n1", setting).Start());

            var refusal = Assert.Throws<ConfigurationException>(() => smr.StartAggregates(Region, Actor.Props.Create<Ledger>()));

            Assert.Contains(error, refusal.Message, StringComparison.Ordinal);
        });
}
