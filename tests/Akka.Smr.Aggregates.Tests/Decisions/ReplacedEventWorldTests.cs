using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Observability;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>Rollouts of a release whose handler of <see cref="Tip"/> persists an event that the old release cannot apply.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class ReplacedEventWorldTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Fact]
    public void Rollout_with_orderly_stops_serves_every_command_and_stops_no_replica() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world, "replace-after = 1 h");
        wallets.Region.Aggregate = new WalletRelease { HasTips = true }.Props;
        List<Task<object>> replies = [];
        foreach (var node in wallets.Region.Nodes)
        {
            var caller = node == "n1" ? "n2" : "n1";
            var stopped = world[node].Leave();
            while (!stopped.IsCompleted)
                TipFor(1, caller);
            TipFor(10, caller);
            wallets.Region.Start(node);
            TipFor(40, caller);
            Assert.All(replies, reply => Assert.Equal(0, wallets.Await(reply)));
            wallets.AssertHealthy();
        }

        wallets.AssertPayments("a", [.. replies.Select(static _ => 1)]);
        Assert.Contains(wallets.Region.Events(), static read => read.Event is not Paid);

        void TipFor(int rounds, string caller)
        {
            for (var round = 0; round < rounds; round++)
            {
                replies.Add(wallets.Send("a", new Tip(1), caller));
                world.RunFor(TimeSpan.FromMilliseconds(200));
            }
        }
    });

    [Fact]
    public void Balancing_returns_leadership_only_after_a_rollback() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world);
        var preferred = wallets.Leader;
        wallets.Deploy(new WalletRelease { HasTips = true }, preferred);
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(preferred, wallets.Leader);

        AssertOneTransfer(world, wallets);

        wallets.Deploy(new WalletRelease(), preferred);
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(preferred, wallets.Leader);
    });

    [Fact]
    public void Leader_zone_does_not_take_leadership_from_the_old_release() => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3, "shards = 1\ngroup.leader-zone = east\ngroup.leader-zone-delay = 2 s");
        foreach (var node in region.Nodes)
            world[node].Reconfigure($"akka.smr.zone = {(node == "n3" ? "west" : "east")}");
        var wallets = new WalletRegion(world, region);
        wallets.Deploy(new WalletRelease { HasTips = true }, "n1", "n2");
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.NotEqual("n3", wallets.Leader);

        AssertOneTransfer(world, wallets);

        Assert.Equal("n3", wallets.Leader);
    });

    [Fact]
    public void Last_old_member_is_removed_without_taking_leadership_back() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world);
        wallets.Deploy(new WalletRelease { HasTips = true }, "n1", "n2");
        wallets.MakeLeader("n1");
        wallets.Region.Ask<int>("a", new Tip(1));
        var term = wallets.Region.StatusOf(1, "n3").Term;
        wallets.Region.AddNode("n4", "");
        wallets.Region.Start("n4");
        List<Task<object>> replies = [];

        wallets.Region.RunAdmin(static region => region.Drain("n3"));
        while (wallets.Region.HasReplica(1, "n3") && replies.Count < 3000)
        {
            replies.Add(wallets.Send("a", new Tip(1), "n1"));
            world.RunFor(TimeSpan.FromMilliseconds(10));
        }

        Assert.False(wallets.Region.HasReplica(1, "n3"));
        Assert.All(replies, reply => Assert.Equal(0, wallets.Await(reply)));
        Assert.InRange(wallets.Region.StatusOf(1, "n1").Term, term + 1, term + 2);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Old_member_that_lags_decides_the_command_when_it_has_caught_up(bool isTermNew) => SimulatedWorld.Run(3, world =>
    {
        var (wallets, leader, old) = WithOneOldFollower(world, new WalletRelease { HasTips = true });
        world[old].Disk.Stall();
        wallets.Region.Ask<int>("a", new Pay(1), leader);
        world.RunFor(TimeSpan.FromMilliseconds(1200));
        if (isTermNew)
        {
            leader = wallets.Region.Nodes.Except([leader, old]).Single();
            Assert.True(world.RunUntil(Smr.Get(world[leader].System).Client("orders.1").TransferLeadership(leader), Minute).IsDone);
        }

        var reply = wallets.Send("a", new Tip(2), leader);
        world.RunFor(TimeSpan.FromSeconds(1));
        world[old].Disk.Resume();

        Assert.Equal(0, wallets.Await(reply));
        wallets.AssertPayments("a", 1, 2);
        wallets.AssertHealthy();
    });

    [Fact]
    public void Command_is_not_rejected_while_leadership_moves_to_a_member_with_a_slow_disk() => SimulatedWorld.Run(1, world =>
    {
        var (wallets, leader, old) = WithOneOldFollower(world, new WalletRelease { HasTips = true });
        world[old].Disk.WriteLatency = Latency.Of(TimeSpan.FromMilliseconds(300));

        Assert.Equal(0, wallets.Await(wallets.Send("a", new Tip(1), leader)));
        Assert.Equal(old, wallets.Leader);
    });

    [Fact]
    public void Releases_that_object_to_each_other_move_leadership_once_and_delay_only_one_rejection() => SimulatedWorld.Run(1, world =>
    {
        var (wallets, leader, _) = WithOneOldFollower(world, new WalletRelease { HasTips = true, HandlesPaid = false });
        var term = wallets.Region.StatusOf(1, leader).Term;
        wallets.Await(wallets.Send("a", new Tip(1), leader));

        var replies = Enumerable.Range(0, 10).Select(_ => wallets.Send("a", new Tip(1), leader)).ToList();

        Assert.All(replies, reply =>
            Assert.Equal(SmrRejection.NotYetHandled, Assert.IsType<SmrRejectedException>(wallets.Await(reply)).Reason));
        Assert.Equal(term + 1, wallets.Region.StatusOf(1, leader).Term);
        wallets.AssertHealthy();
    });

    [Fact]
    public void Last_old_member_that_stops_slowly_delays_no_command_and_reports_no_error() => SimulatedWorld.Run(1, world =>
    {
        var (wallets, leader, old) = WithOneOldFollower(world, new WalletRelease { HasTips = true });
        var system = world[old].System;
        List<object> errors = [];
        var recorder = system.ActorOf(Props.Create(() => new Recorder(errors)));
        system.EventStream.Subscribe(recorder, typeof(Error));
        system.EventStream.Subscribe(recorder, typeof(SmrReplicaFaulted));
        var never = new TaskCompletionSource<Done>();
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseClusterExiting, "slow", () => never.Task);
        _ = world[old].Leave();
        world.RunFor(TimeSpan.FromMilliseconds(500));

        var reply = wallets.Send("a", new Tip(1), leader);
        world.RunFor(TimeSpan.FromSeconds(1));

        Assert.True(reply.IsCompleted);
        Assert.Equal(0, wallets.Await(reply));
        Assert.Equal(ReplicaFault.MachineFailed, wallets.Region.StatusOf(1, old).FaultKind);
        Assert.Empty(errors);
    });

    [Fact]
    public void Timer_whose_event_is_replaced_fires_during_the_rollout() => SimulatedWorld.Run(1, world =>
    {
        var wallets = LedByNewRelease(world, new WalletRelease());

        wallets.Region.Ask<int>("a", new TipLater(2), "n1");

        world.RunFor(TimeSpan.FromSeconds(3));
        wallets.AssertPayments("a", 2);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Transaction_moves_leadership_only_if_the_old_release_handles_all_its_steps(bool isHandled) => SimulatedWorld.Run(1, world =>
    {
        var wallets = LedByNewRelease(world, new WalletRelease { HandlesTip = isHandled });
        var term = wallets.Region.StatusOf(1, "n1").Term;

        var transaction = Smr.Get(world["n1"].System).Transaction()
            .Execute("orders", "a", new Pay(1)).Execute("orders", "a", new Tip(2));
        var result = world.RunUntil(transaction.Commit(), Minute);

        Assert.Equal(isHandled ? SmrOutcome.Done : SmrOutcome.Rejected, result.Outcome);
        Assert.Equal(isHandled ? term + 1 : term, wallets.Region.StatusOf(1, "n1").Term);
        wallets.AssertPayments("a", isHandled ? [1, 2] : []);
    });

    private static WalletRegion LedByNewRelease(SimulatedWorld world, WalletRelease old)
    {
        var wallets = new WalletRegion(world, aggregate: old.Props);
        wallets.Deploy(new WalletRelease { HasTips = true }, "n1");
        wallets.MakeLeader("n1");
        return wallets;
    }

    /// <summary>The leader is the preferred one, so balancing does not interfere.</summary>
    private static (WalletRegion Wallets, string Leader, string Old) WithOneOldFollower(SimulatedWorld world, WalletRelease next)
    {
        var wallets = new WalletRegion(world);
        var (preferred, old) = (wallets.Leader, wallets.Follower);
        wallets.Deploy(next, [.. wallets.Region.Nodes.Except([old])]);
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(preferred, wallets.Leader);
        return (wallets, preferred, old);
    }

    private static void AssertOneTransfer(SimulatedWorld world, WalletRegion wallets)
    {
        var term = wallets.Region.StatusOf(1, wallets.Leader).Term;
        for (var i = 0; i < 10; i++)
        {
            wallets.Region.Ask<int>("a", new Tip(1));
            world.RunFor(TimeSpan.FromSeconds(3));
        }

        Assert.Equal(term + 1, wallets.Region.StatusOf(1, wallets.Leader).Term);
        wallets.AssertPayments("a", [.. Enumerable.Repeat(1, 10)]);
        wallets.AssertHealthy();
    }

    private sealed class Recorder(List<object> messages) : UntypedActor
    {
        protected override void OnReceive(object message) => messages.Add(message);
    }
}
