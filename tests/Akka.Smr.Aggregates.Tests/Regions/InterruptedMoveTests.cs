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
