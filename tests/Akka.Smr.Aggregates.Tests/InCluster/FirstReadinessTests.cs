using Akka.Actor;
using Akka.Smr.Aggregates.Tests.InCluster.Slots;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Node.Rollouts;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.Slots.SlotWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster;

/// <summary>Tests an orchestrator that waits for each new node of a group and a region that follow the cluster, on both storages.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class FirstReadinessTests : IDisposable
{
    private readonly TemporaryFolder _backups = new();

    [Theory]
    [InlineData(FollowMode.Slots)]
    [InlineData(FollowMode.Moves)]
    public void Nodes_start_one_at_a_time_and_a_rollout_waits_for_each_replacement(FollowMode mode) => SimulatedWorld.Run(1, world =>
    {
        var cluster = new SlotWorld(world);
        Assert.Equal(ReadinessStep.Excused, AddReady(world, cluster, "a1", mode));
        Assert.Equal(ReadinessStep.Excused, AddReady(world, cluster, "a2", mode));
        Assert.Equal(ReadinessStep.Passed, AddReady(world, cluster, "a3", mode));
        cluster.Write("a1");

        // The orchestrator does not wait for a node that is stopping.
        for (var next = 1; next <= 3; next++)
        {
            Assert.Equal(ReadinessStep.Passed, AddReady(world, cluster, $"b{next}", mode));
            if (next > 1)
                AssertHasNoVoterAt(cluster, $"b{next}", $"a{next - 1}");
            _ = world[$"a{next}"].Leave();
        }

        Assert.Equal(ReadinessStep.Passed, AddReady(world, cluster, "c1", mode));
        AssertHasNoVoterAt(cluster, "c1", "a3");
        cluster.AssertHasAllWrites("c1");
    });

    [Fact]
    public void Slots_continue_after_a_full_stop_with_nodes_that_start_one_at_a_time() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new SlotWorld(world).Add("a1", "a2", "a3").AwaitMembers("a1", "a2", "a3").Write("a1");
        world.RunUntil(Task.WhenAll(world["a1"].Leave(), world["a2"].Leave(), world["a3"].Leave()), Long);

        Assert.Equal(ReadinessStep.Excused, AddReady(world, cluster, "b1", FollowMode.Slots));
        AddReady(world, cluster, "b2", FollowMode.Slots);
        Assert.Equal(ReadinessStep.Passed, AddReady(world, cluster, "b3", FollowMode.Slots));
        cluster.AssertHasAllWrites("b1");
    });

    [Theory]
    [InlineData(FollowMode.Slots)]
    [InlineData(FollowMode.Moves)]
    public void Rollout_that_adds_the_group_and_the_region_does_not_stall(FollowMode mode) => SimulatedWorld.Run(1, world =>
    {
        var cluster = new SlotWorld(world);
        string[] old = ["a1", "a2", "a3"];
        foreach (var node in old)
            Join(node, "a1");

        for (var next = 1; next <= 3; next++)
        {
            var node = $"b{next}";
            Join(node, $"a{next}");
            cluster[node].Start(Group, Props.Create<NumberList>());
            cluster[node].StartAggregates(Region, Props.Create<Ledger>());
            AwaitReady(world, cluster, node);
            world.RunUntil(world[$"a{next}"].Leave(), Long);

            // This cluster has no split brain resolver for a node whose departure has not converged in time.
            cluster.ClusterOf(node).Down(Address.Parse(SimulatedGroup.AddressOf($"a{next}")));
        }

        cluster.AwaitMembers("b1", "b2", "b3").Write("b1");

        void Join(string node, string seed)
        {
            cluster.Define(node, SettingsOf(mode)).Start();
            cluster.ClusterOf(node).Join(Address.Parse(SimulatedGroup.AddressOf(seed)));
        }
    });

    [Fact]
    public void Empty_node_is_not_ready_while_a_group_on_folders_has_no_majority() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new SlotWorld(world);
        foreach (var node in "a1 a2 a3".Split(' '))
            AddReady(world, cluster, node, FollowMode.Moves);
        cluster.Write("a1");
        foreach (var node in "a1 a2".Split(' '))
        {
            world[node].Kill();
            cluster.ClusterOf("a3").Down(Address.Parse(SimulatedGroup.AddressOf(node)));
        }

        cluster.Define("b1", SettingsOf(FollowMode.Moves));
        cluster.Start("b1");
        world.RunFor(TimeSpan.FromSeconds(40));

        Assert.Contains("has no leader", cluster.Await(cluster["b1"].FindRolloutObstacle()), StringComparison.Ordinal);
    });

    /// <summary>Kubernetes deletes the second broken pod at once, and keeps the first until the good one is ready.</summary>
    [Fact]
    public void Undo_of_a_release_whose_event_handler_throws_does_not_wait_for_its_nodes() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new SlotWorld(world);
        foreach (var node in "a1 a2 a3".Split(' '))
            AddReady(world, cluster, node, FollowMode.Moves);
        cluster.Write("a1");
        AddBroken("b1");
        AwaitReady(world, cluster, "b1");
        world.RunUntil(world["a3"].Leave(), Long);
        AddBroken("b2");
        for (var id = 0; id < 8; id++)
            cluster.Await(cluster["a1"].Transaction().Execute(Region, $"id{id}", new Add(BrokenLedger.Fatal)).Commit());
        world.RunFor(TimeSpan.FromSeconds(2));
        Assert.Contains(Enumerable.Range(1, 2), shard => cluster.ReplicaOn("b1", $"{Region}.{shard}").Fault is not null);
        _ = world["b2"].Leave();

        Assert.Equal(ReadinessStep.Passed, AddReady(world, cluster, "a4", FollowMode.Moves));

        world.RunUntil(world["b1"].Leave(), Long);
        cluster.AwaitMembers("a1", "a2", "a4").Write("a4").AssertHasAllWrites("a4");

        void AddBroken(string node)
        {
            cluster.Define(node, SettingsOf(FollowMode.Moves)).Start();
            cluster.ClusterOf(node).Join(cluster.ClusterOf("a1").SelfAddress);
            cluster[node].Start(Group, Props.Create<NumberList>());
            cluster[node].StartAggregates(Region, Props.Create<BrokenLedger>());
        }
    });

    public void Dispose() => _backups.Dispose();

    private static void AssertHasNoVoterAt(SlotWorld cluster, string observer, string gone)
    {
        foreach (var group in new[] { Group, $"{Region}.0" })
        {
            var members = cluster.Await(cluster[observer].Status(group)).Members;
            var slots = cluster.StatusOf(observer, group.Split('.')[0]).Slots;
            Assert.DoesNotContain(
                SimulatedGroup.AddressOf(gone),
                slots.Count > 0 ? slots.Select(static slot => slot.Holder) : members.Select(static member => member.Address));
        }
    }

    private static void AwaitReady(SimulatedWorld world, SlotWorld cluster, string node)
    {
        var end = world.Now + Long;
        while (cluster.Await(cluster[node].FindRolloutObstacle()) is { } obstacle)
        {
            Assert.True(world.Now < end, $"{node}: {obstacle} {string.Join(", ", cluster.ClusterOf(node).State.Members)}");
            world.RunFor(TimeSpan.FromMilliseconds(500));
        }
    }

    /// <summary>Returns the lesser of the verdicts for the group and the region.</summary>
    private ReadinessStep AddReady(SimulatedWorld world, SlotWorld cluster, string node, FollowMode mode)
    {
        cluster.Define(node, SettingsOf(mode));
        cluster.Start(node);
        AwaitReady(world, cluster, node);
        var ofGroup = cluster.Await(cluster[node].Rollout.CheckGate(Group, isRegion: false, CancellationToken.None));
        var ofRegion = cluster.Await(cluster[node].Rollout.CheckGate(Region, isRegion: true, CancellationToken.None));
        return ofGroup.Step < ofRegion.Step ? ofGroup.Step : ofRegion.Step;
    }

    // The delay is too short to cover a departure, so only the voters can hold a node back.
    private string SettingsOf(FollowMode mode) => "akka.smr.group.ready-after = 500 ms\n" + (mode == FollowMode.Slots ? "" : $"""
        akka.persistence.journal.simulated.simulated-shared = off
        akka.smr.group.backup.directory = "{_backups.Path.Replace('\\', '/')}"
        """);

    private sealed class BrokenLedger : Aggregate<History>
    {
        public const int Fatal = -1;

        public BrokenLedger()
            : base(new History([]))
        {
            Command<Add>((_, add) => Persist(new Added(add.Number)).Reply(state => state.Numbers.Count));
            Event<Added>((state, added) =>
                added.Number == Fatal ? throw new InvalidOperationException("Bug") : new History([.. state.Numbers, added.Number]));
            Query<GetHistory>(state => state);
        }
    }
}
