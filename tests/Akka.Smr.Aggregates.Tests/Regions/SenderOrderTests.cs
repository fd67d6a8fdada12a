using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Tests.Decisions;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Sends pipelined commands of every kind through one node, while its connections break and leaders change.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class SenderOrderTests
{
    private const string Settings = "group { request-timeout = 2 m, retry-interval = 300 ms }";

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public void Pipelined_commands_all_take_effect_in_order(ulong seed, bool moves) => SimulatedWorld.Run(seed, world =>
    {
        var wallets = new WalletRegion(world, Settings);
        var (node, random) = (wallets.Follower, world.RandomOf("faults"));
        string[] ids = [.. Enumerable.Range(0, 99).Select(static i => $"w{i}").Where(static id => Slices.Of(id) >= 512).Take(3)];
        wallets.Await(wallets.Send("first", new Pay(1), node));
        world.Network.All.Delay(Latency.LongTail(TimeSpan.FromMilliseconds(2), TimeSpan.FromMilliseconds(1)));
        var sent = 0;

        if (moves)
        {
            wallets.Region.RunAdmin(static region => region.Split(1));
            SendUntil(static plan => plan.SlicesOf(2).Count == 512 && plan.Handovers.Count == 0);
            wallets.Region.RunAdmin(static region => region.Merge(2, 1));
        }

        SendUntil(static plan => plan.SlicesOf(1).Count == Slices.Count);
        world.RunFor(TimeSpan.FromSeconds(30));
        Assert.All(ids, id => wallets.AssertPayments(id, [.. Enumerable.Range(1, sent)]));

        void SendUntil(Predicate<RegionPlan> isDone)
        {
            for (var round = 0; round < 8 || !isDone(wallets.Region.Until(static _ => true, TimeSpan.FromMinutes(1))); round++)
            {
                Assert.InRange(round, 0, 200);
                var other = random.Pick([.. wallets.Region.Nodes.Except([node])]);
                var link = random.Chance(0.5) ? world.Network.OneWay(node, other) : world.Network.OneWay(other, node);
                if (round % 2 == 0)
                    _ = Smr.Get(world[other].System).Client("orders.1").TransferLeadership(other);
                Send(10);
                link.Partition();
                Send(3);
                link.Reset().Heal();
                Send(10);
            }
        }

        void Send(int count)
        {
            for (; count > 0; count--, world.RunFor(TimeSpan.FromMilliseconds(random.Pick([1, 1, 40]))))
            {
                var pay = new Pay(++sent);
                object command = sent % 4 == 0 ? new SmrCommand(pay, "session", sent / 4)
                    : sent % 4 == 1 ? new SmrKeyedCommand(pay, $"key {sent}")
                    : pay;
                foreach (var id in ids)
                    wallets.Region.Refs.Single(at => at.Node == node).Region.Tell(new ShardingEnvelope(id, command), ActorRefs.NoSender);
            }
        }
    });

    [Fact]
    public void Command_in_a_callers_session_waits_for_one_that_needs_a_new_session() => SimulatedWorld.Run(5, world =>
    {
        var wallets = new WalletRegion(world, "group.sessions.expire-after = 20 s");
        var node = wallets.Follower;
        wallets.Await(wallets.Send("a", new Pay(1), node));
        world.RunFor(TimeSpan.FromSeconds(30));

        _ = wallets.Send("a", new Pay(2), node);
        wallets.Await(wallets.Send("a", new SmrCommand(new Pay(3), "session", 1), node));

        wallets.AssertPayments("a", 1, 2, 3);
    });

    [Fact]
    public void Commands_after_an_asynchronous_handler_keep_their_order_when_the_leader_dies() => SimulatedWorld.Run(4, world =>
    {
        var wallets = new WalletRegion(world, Settings);
        var node = wallets.Follower;
        _ = wallets.Send("a", new PayIfApproved("x"), node);
        world.RunFor(TimeSpan.FromSeconds(1));
        wallets.Region.Kill(wallets.Leader);
        for (var amount = 2; amount <= 40; amount++, world.RunFor(TimeSpan.FromMilliseconds(100)))
            _ = wallets.Send("a", new Pay(amount), node);

        Assert.Equal(8, wallets.Await(wallets.Send("other", new Pay(8), node)));
        wallets.AssertPayments("a");
        wallets.Release.Approvals[^1].Amount.SetResult(1);
        wallets.AssertPayments("a", [.. Enumerable.Range(1, 40)]);
    });
}
