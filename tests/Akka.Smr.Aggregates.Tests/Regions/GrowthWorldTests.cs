using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Splits and merges shards on simulated nodes while clients write.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class GrowthWorldTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(10);

    [Theory]
    [MemberData(nameof(RegionWorldTests.Seeds), MemberType = typeof(RegionWorldTests))]
    [Hazard(75)]
    [Trait("Category", "Long")]
    public void Each_aggregate_has_one_history_while_a_nemesis_moves_splits_and_merges_shards(ulong seed) =>
        RunUnderNemesis(seed, "", static (_, _) => { });

    internal static void RunUnderNemesis(ulong seed, string settings, Action<SimulatedWorld, RegionPlan> verify) =>
        SimulatedWorld.Run(seed, world =>
    {
        var region = StartRegion(
            world,
            nodes: 4,
            "replace-after = 1 h, group { max-command-bytes = 8000, raft.snapshot-after-entries = 100, raft.trailing-entries = 20 }\n"
            + settings);
        region.Start("n4");
        string[] waiting = [.. Enumerable.Range(1, 40).Select(number => $"waits-{number}")];
        foreach (var (place, id) in waiting.Index())
        {
            region.Ask<int>(id, new Remark(new string('x', 7000)));
            region.Ask<int>(id, new FetchLater(place));
        }

        var writers = Enumerable.Range(1, 4).Select(number => new Writer(world, region, $"order-{number}")).ToList();
        var senders = region.Nodes.Select(node => new PipelinedWriter(world, region, node, $"told-{node}", TimeSpan.FromMilliseconds(400)))
            .ToList();
        writers.ForEach(writer => writer.Send());
        senders.ForEach(sender => sender.Send());

        RunNemesis(world, region);

        senders.ForEach(sender => sender.Stop());
        region.Until(plan => !plan.IsMoving, Long);
        writers.ForEach(writer => writer.Verify());
        region.Until(_ => Array.TrueForAll(waiting, id => region.Ask<History>(id, new GetHistory()).Numbers.Count > 0), Long);
        world.RunFor(TimeSpan.FromSeconds(8));
        senders.ForEach(sender => sender.Verify());
        Assert.All(waiting, id => Assert.Equal([7], region.Ask<History>(id, new GetHistory()).Numbers));
        Assert.All(region.Calls.GroupBy(call => call.Message, call => call.Key), keys => Assert.Single(keys.Distinct()));
        foreach (var group in region.RunAdmin(region => region.Plan()).Groups)
            Assert.All(group.Members, node => Assert.Null(region.StatusOf(group.Number, node).Fault));
        var events = region.Events().ToLookup(happened => happened.AggregateId, happened => happened.Event);
        Assert.Equal(waiting.Length + writers.Count + senders.Count, events.Count);
        Assert.All(events, own =>
            Assert.Equal(region.Ask<History>(own.Key, new GetHistory()).Numbers, own.OfType<Added>().Select(added => added.Number)));
        verify(world, region.RunAdmin(region => region.Plan()));
    });

    [Fact]
    public void Commands_keep_their_order_and_none_fails_during_a_split_and_a_merge() => SimulatedWorld.Run(3, world =>
    {
        var region = StartRegion(world, nodes: 4);
        region.StartProxy("n4");
        world.Network.All.Delay(Latency.LongTail(TimeSpan.FromMilliseconds(2), TimeSpan.FromMilliseconds(1)));
        PipelinedWriter[] senders = [new(world, region, "n4", IdIn(300), TimeSpan.FromMilliseconds(4)),
            new(world, region, "n1", IdIn(511), TimeSpan.FromMilliseconds(4))];
        Array.ForEach(senders, sender => sender.Send());

        region.RunAdmin(region => region.Split(1));
        region.Until(plan => plan.SlicesOf(3).Count == 256, Long);
        region.RunAdmin(region => region.Merge(3, 2));
        region.Until(plan => plan.SlicesOf(2).Count == 768, Long);

        Array.ForEach(senders, sender => sender.Stop());
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.All(senders, sender => Assert.Equal(Enumerable.Range(1, sender.Sent), sender.Verify()));
    });

    [Fact]
    public void Route_changes_although_a_sender_always_has_open_commands() => SimulatedWorld.Run(3, world =>
    {
        var region = StartRegion(world, nodes: 4);
        region.StartProxy("n4");
        region.Ask<int>(IdIn(300), new Add(0), "n4");
        world.Network.All.Delay(Latency.Of(TimeSpan.FromMilliseconds(10)));
        var sender = new PipelinedWriter(world, region, "n4", IdIn(511), TimeSpan.FromMilliseconds(5));
        sender.Send();

        region.RunAdmin(region => region.Split(1));
        region.Until(plan => plan.SlicesOf(3).Count == 256, Long);
        var sent = sender.Sent;
        world.RunFor(TimeSpan.FromSeconds(1));

        Assert.InRange(sender.Acknowledged, sent, sender.Sent);
    });

    [Fact]
    public void Shard_merges_although_the_list_of_its_slices_exceeds_the_size_limit() => SimulatedWorld.Run(3, world =>
    {
        var region = StartRegion(world, nodes: 3, "group.max-command-bytes = 1500");
        region.Ask<int>(IdIn(700), new Add(1));

        region.RunAdmin(region => region.Merge(2, 1));

        region.Until(plan => plan.SlicesOf(1).Count == Slices.Count, TimeSpan.FromMinutes(1));
        Assert.Equal([1], region.Ask<History>(IdIn(700), new GetHistory()).Numbers);
    });

    [Fact]
    public void Node_with_a_stale_plan_finds_a_new_shard_for_every_kind_of_query() => SimulatedWorld.Run(4, world =>
    {
        var region = StartRegion(world, nodes: 4, "beacon-interval = 20 s, away-after = 1 m, replace-after = 1 h");
        object[] queries =
        [
            new GetHistory(), new SmrQuery(new GetHistory(), ReadConsistency.Local),
            new SmrBoundedQuery(new GetHistory(), ReadBound.NoOlderThan(TimeSpan.FromSeconds(1))),
            new SmrBoundedQuery(new GetHistory(), ReadBound.AtLeast(100)),
        ];
        world.RunFor(TimeSpan.FromSeconds(10));
        region.StartProxy("n4");
        Assert.All(queries, (_, place) => region.Ask<int>(IdIn(300 + place), new Add(place), "n4"));

        region.RunAdmin(region => region.Split(1));
        region.Until(plan => plan.SlicesOf(3).Count == 256, Long);

        Assert.All(queries, (query, place) => Assert.Equal([place], region.Ask<History>(IdIn(300 + place), query, "n4").Numbers));
    });

    [Fact]
    public void Busy_shard_splits_automatically_merges_when_idle_and_is_measured_without_waking() => SimulatedWorld.Run(5, world =>
    {
        var region = StartRegion(
            world, nodes: 3, "group.raft.sleep-after = 3 s, growth { weigh-interval = 1 s, split-above-commands = 15, merge-after = 3 s }");
        PipelinedWriter[] senders = [new(world, region, "n1", IdIn(100), TimeSpan.FromMilliseconds(100)),
            new(world, region, "n2", IdIn(400), TimeSpan.FromMilliseconds(100))];
        Array.ForEach(senders, sender => sender.Send());

        region.Until(plan => plan.Slices[100] != plan.Slices[400], Long);
        world.RunFor(TimeSpan.FromSeconds(5));
        var load = region.RunAdmin(region => region.GetLoad());
        Assert.Equal(
            [(1, 256, 1L, true), (2, 512, 0L, false), (3, 256, 1L, true)],
            load.Shards.Select(shard => (shard.Shard, shard.Slices, shard.Aggregates, shard.Commands is > 7 and < 13)));

        Array.ForEach(senders, sender => sender.Stop());
        var plan = region.Until(plan => plan.Slices.Distinct().Count() == 2, Long);
        Assert.All(senders, sender => Assert.Equal(Enumerable.Range(1, sender.Sent), sender.Verify()));
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.All(plan.Groups.Skip(1), group => Assert.True(region.StatusOf(group.Number, "n1").IsAsleep));
    });

    [Fact]
    public void Busy_shard_without_an_idle_core_does_not_split() => SimulatedWorld.Run(5, world =>
    {
        new SimulatedRegion(world, 3).StartAll();
        world.RunFor(TimeSpan.FromSeconds(5));
        var smr = Smr.Get(world["n1"].System);
        var busy = new ShardLoad(1, 512, 1, 1, Commands: 9000) { LacksIdleCore = true };

        world.RunUntil(smr.Client("orders.0").Execute<object>(new ShardStatsReport("n1", new GrowthSettings(), [busy])), Long);

        Assert.Equal(2, world.RunUntil(smr.Region("orders").Plan(), Long).Value!.Shards.Count());
    });

    [Fact]
    public void Split_whose_new_shard_loses_an_initial_member_blocks_no_writes_and_can_be_retried() => SimulatedWorld.Run(6, world =>
    {
        var region = StartRegion(world, nodes: 4);
        var writer = new Writer(world, region, IdIn(300));
        writer.Send();
        region.Kill("n3");
        Assert.Contains("n3", region.RunAdmin(region => region.Split(1)).Groups[3].Members);
        region.Start("n4");

        var plan = region.Until(plan => !plan.IsMoving && plan.Find("n3") is null, Long);
        Assert.Equal([0, 1, 2], plan.Groups.Select(group => group.Number));
        region.RunAdmin(region => region.Split(1));
        region.Until(plan => plan.Slices[300] == 4, Long);

        writer.Verify();
        Assert.False(Smr.Get(world["n1"].System).HasReplica("orders.3"));
    });

    [Fact]
    public void Requests_for_a_slice_in_a_stalled_handover_are_rejected_and_the_handover_resumes() => SimulatedWorld.Run(8, world =>
    {
        var region = StartRegion(world, nodes: 3, "group.max-pending-requests = 8");
        var (id, smr) = (IdIn(0), Smr.Get(world["n1"].System));
        region.Ask<int>(id, new Add(1));

        // Leaves the source shard as a handover that stopped at this step would.
        var handover = new RegionHandover(1, 1, 2, [0]);
        Assert.NotNull(
            world.RunUntil(
                smr.Client("orders.1").Execute<HandoverProgress>(new AdvanceHandover(handover, null, MaxSlices: 1)), Long).Value!.Open);
        var refusals = new List<SmrRejection>();
        for (var i = 0; i < 10; i++)
        {
            region.Tell("n1", new ShardingEnvelope(id, new Add(9)), answer =>
                refusals.Add(((SmrRejectedException)((Status.Failure)answer).Cause).Reason));
            world.RunFor(TimeSpan.FromMilliseconds(50));
        }

        Assert.Equal(1, region.Ask<int>(IdIn(1), new Add(1)));
        world.RunUntil(() => refusals.Count == 10, Long);
        Assert.Equal([.. Enumerable.Repeat(SmrRejection.Overloaded, 2), .. Enumerable.Repeat(SmrRejection.Unavailable, 8)], refusals);

        region.RunAdmin(region => region.Merge(1, into: 2));
        Assert.Null(
            world.RunUntil(smr.Client("orders.0").Execute<object>(
                new EffectGivenUp(new RunHandover(handover, [], []), "It took too long.")), Long).Detail);
        region.Until(plan => !plan.Slices.Contains(1), Long);
        Assert.Equal(2, region.Ask<int>(id, new Add(2)));
    });

    [Fact]
    public void Shard_at_its_session_limit_accepts_sessions_again_after_a_split() => SimulatedWorld.Run(9, world =>
    {
        var region = StartRegion(world, nodes: 3, "group.sessions.max-sessions = 4");
        Array.ForEach([0, 1, 510, 511], slice => Assert.Equal(1, AddFirst(slice)));
        Assert.Equal(SmrRejection.TooManySessions, Assert.Throws<SmrRejectedException>(() => AddFirst(2)).Reason);

        region.RunAdmin(region => region.Split(1));
        region.Until(plan => plan.SlicesOf(3).Count == 256, TimeSpan.FromMinutes(1));

        Array.ForEach([2, 0, 511], slice => Assert.Equal(1, AddFirst(slice)));

        int AddFirst(int slice) => region.Ask<int>(IdIn(slice), new SmrCommand(new Add(1), "customer", 1));
    });

    private static string IdIn(int slice) =>
        Enumerable.Range(0, int.MaxValue).Select(number => $"id-{number}").First(id => Slices.Of(id) == slice);

    private static SimulatedRegion StartRegion(SimulatedWorld world, int nodes, string more = "")
    {
        var region = new SimulatedRegion(world, nodes, more);
        foreach (var node in region.Nodes.Take(3))
            region.Start(node);
        region.Until(plan => plan.IsFounded, Long);
        world.RunFor(TimeSpan.FromSeconds(3));
        return region;
    }

    /// <summary>
    /// Splits, moves and merges shards in turn. Faults are injected during each operation, and the next one is requested whether or not the
    /// previous one has finished.
    /// </summary>
    private static void RunNemesis(SimulatedWorld world, SimulatedRegion region)
    {
        var random = world.RandomOf("nemesis");
        var turmoil = new NemesisFaultInjector(world, node => region.Start(node.Name), () => random.Pick(region.Nodes));
        var layouts = new HashSet<string>();
        for (var round = 0; round < 9 || layouts.Count < 5; round++)
        {
            Assert.InRange(round, 0, 100);
            var plan = region.RunAdmin(region => region.Plan());
            layouts.Add(string.Join(',', plan.Slices));
            var (shard, admin) = (plan.Find(random.Pick(plan.Slices))!, region.Operator(random.Pick(region.Nodes)));
            world.RunUntil(
                (round % 3) switch
                {
                    0 => admin.Split(shard.Number),
                    1 => admin.Move(shard.Number, random.Pick(shard.Members), region.Nodes.Except(shard.Members).FirstOrDefault("n1")),
                    _ => admin.Merge(shard.Number, random.Pick([.. plan.Groups.Skip(1).Where(group => group != shard)]).Number),
                },
                Long);
            for (var strike = 0; strike < 3; strike++)
            {
                world.RunFor(strike == 0 ? turmoil.NextInterval() / 20 : turmoil.NextInterval());
                turmoil.InjectFault();
            }

            world.RunFor(turmoil.NextInterval());
            turmoil.Heal();
            world.RunFor(turmoil.NextInterval());
        }
    }
}
