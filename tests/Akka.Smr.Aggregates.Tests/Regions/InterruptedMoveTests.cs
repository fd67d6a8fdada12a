using Akka.Configuration;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>A replica move must not wait for the timeout of a membership change, which is a minute. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class InterruptedMoveTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(25);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public void Move_completes_soon_after_its_target_is_wiped(bool restartsLeader) => SimulatedWorld.Run(1, world =>
    {
        var move = new Move(world);
        move.KillTargetWhileItCatchesUp();
        if (restartsLeader)
            move.Region.Start(move.Leader);

        move.Region.Start(move.Target, wiped: true);

        move.Region.Until(plan => plan.Find(1) is { IsMoving: false } shard && shard.Members.Contains(move.Target), Soon);
        Assert.True(move.Region.StatusOf(1, move.Target).IsHealthy);
    });

    /// <summary>The other nodes' member lists keep the former address. The leader is sending its snapshot there.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Move_completes_soon_after_its_target_has_changed_its_address(bool isCatchingUp) => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(
            world, 4, "shards = 1, replace-after = 1 h, group { raft.trailing-entries = 0, snapshot-chunk-bytes = 1 KiB }").StartAll();
        region.RunAdmin(static admin => admin.PauseRebalancing());
        var members = region.Until(static plan => !plan.IsMoving, Soon).Find(1)!.Members;
        if (members.Contains("n3"))
            region.RunAdmin(admin => admin.Move(1, "n3", region.Nodes.Except(members).Single()));
        region.Until(static plan => plan.Find(1) is { IsMoving: false } shard && !shard.Members.Contains("n3"), Soon);
        for (var number = 0; number < 40; number++)
            region.Ask<int>($"{number}{new string('x', 200)}", new Add(1));
        foreach (var node in region.Nodes.Except(["n3"]))
            world.RunUntil(Smr.Get(world[node].System).Client("orders.1").TakeSnapshot(), Soon);
        world.Network.Around("n3").Delay(Latency.Of(TimeSpan.FromMilliseconds(100)));
        region.RunAdmin(static admin => admin.Move(1, "n4", "n3"));
        while (isCatchingUp && !(region.HasReplica(1, "n3") && region.StatusOf(1, "n3").Leader is not null))
            world.RunFor(TimeSpan.FromMilliseconds(50));

        region.Kill("n3");
        world["n3"].Reconfigure(ConfigurationFactory.ParseString("""
            akka.remote.dot-netty.tcp.port = 2553
            akka.smr.regions.orders.members = ["n1=akka.tcp://sim@n1:2552", "n2=akka.tcp://sim@n2:2552", "n3=akka.tcp://sim@n3:2553"]
            """));
        world.Network.Around("n3").Delay(Latency.Of(TimeSpan.FromMilliseconds(1)));
        world.RunFor(TimeSpan.FromSeconds(isCatchingUp ? 0 : 10));
        region.Start("n3");

        region.Until(static plan => plan.Find(1) is { IsMoving: false } shard && shard.Members.Contains("n3"), TimeSpan.FromSeconds(12));
    });

    [Fact]
    public void Change_that_waits_for_a_wiped_learner_is_reported_as_done() => SimulatedWorld.Run(2, world =>
    {
        var move = new Move(world);
        move.KillTargetWhileItCatchesUp();
        var promotion = move.ShardOn(move.Leader).PromoteMember(move.Target);
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.False(promotion.IsCompleted);

        move.Region.Start(move.Target, wiped: true);

        var result = world.RunUntil(promotion, Soon);
        Assert.True(result.IsDone, result.Detail);
    });

    [Fact]
    public void Change_is_not_refused_while_the_leader_replaces_a_wiped_learner() => SimulatedWorld.Run(2, world =>
    {
        var move = new Move(world);
        move.KillTargetWhileItCatchesUp();
        world.RunFor(TimeSpan.FromSeconds(3));
        world.Network.All.Delay(Latency.Of(TimeSpan.FromMilliseconds(20)));
        var before = move.Region.StatusOf(1, move.Leader).LastLogIndex;
        move.Region.Start(move.Target, wiped: true);
        move.UntilLeader(status => status.LastLogIndex > before);

        // Otherwise the retry could meet the next change of the move.
        move.Region.Kill(move.Target);

        var result = world.RunUntil(move.ShardOn(move.Leader).RemoveMember(move.Target), Soon);

        Assert.True(result.IsDone, result.Detail);
    });

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [Trait("Category", "Long")]
    public void Lost_membership_change_ends_soon(bool isAnotherInProgress, bool isRemoval) => SimulatedWorld.Run(3, world =>
    {
        var move = new Move(world);
        if (isAnotherInProgress)
            move.KillTargetWhileItCatchesUp();
        var link = world.Network.OneWay(move.Source, move.Leader).Partition();

        var shard = move.ShardOn(move.Source);
        var change = isRemoval ? shard.RemoveMember(move.Source) : shard.ChangePriority(move.Source, 2);
        world.RunFor(TimeSpan.FromMilliseconds(50));
        link.Reset().Heal();

        Assert.Equal(SmrOutcome.Unknown, world.RunUntil(change, Soon).Outcome);
    });

    /// <summary>The move of a follower of shard 1 to the fourth node.</summary>
    private sealed class Move
    {
        private readonly SimulatedWorld _world;

        public Move(SimulatedWorld world)
        {
            (_world, Region) = (world, new SimulatedRegion(world, 4, "replace-after = 1 h").StartAll());
            Region.RunAdmin(static region => region.PauseRebalancing());
            var plan = Region.Until(static plan => !plan.IsMoving, Soon);
            var members = plan.Find(1)!.Members;
            Leader = members.Single(member => Region.StatusOf(1, member).Leader == member);
            (Source, Target) = (members.First(member => member != Leader), Region.Nodes.Except(members).Single());

            // A new leader of group 0 would start the move again.
            var coordinator = plan.Find(0)!.Members.First(member => member != Target && member != Leader);
            Region.RunAdmin(_ => Smr.Get(world[coordinator].System).Client("orders.0").TransferLeadership(coordinator));
        }

        public SimulatedRegion Region { get; }

        public string Leader { get; }

        public string Source { get; }

        public string Target { get; }

        public SmrClient ShardOn(string node) => Smr.Get(_world[node].System).Client("orders.1");

        public void UntilLeader(Func<GroupStatus, bool> condition)
        {
            for (var end = _world.Now + Soon; !condition(Region.StatusOf(1, Leader)); _world.RunFor(TimeSpan.FromMilliseconds(10)))
                Assert.True(_world.Now < end, "The leader has not reached the expected status.");
        }

        public void KillTargetWhileItCatchesUp()
        {
            _world.Network.Around(Target).Delay(Latency.Of(TimeSpan.FromMilliseconds(50)));
            Region.RunAdmin(region => region.Move(1, Source, Target));
            UntilLeader(static status => status.IntendedMembers.Count > 0);
            Region.Kill(Target);
            _world.RunFor(TimeSpan.FromMilliseconds(100));
        }
    }
}
