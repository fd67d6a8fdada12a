using Xunit;
using static Akka.Smr.TestKit.Scenarios.Zones.ZoneWorld;

namespace Akka.Smr.TestKit.Scenarios.Zones;

/// <summary>A caller waits for a membership change only while the leader works on one.</summary>
public sealed class LostChangeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Change_that_is_lost_with_the_leaders_process_ends_as_unknown(bool restarts) => SimulatedWorld.Run(1, world =>
    {
        var (group, leader, followers) = Start(world);
        world[leader].Pause();
        var change = group[followers[0]].RemoveMember(followers[1]);
        world.RunFor(Seconds(0.2));
        world[leader].Crash();
        if (restarts)
            group.Start(leader);

        Assert.Equal(SmrOutcome.Unknown, world.RunUntil(change, Seconds(15)).Outcome);
    });

    [Fact]
    public void Change_is_awaited_while_the_new_member_catches_up() => SimulatedWorld.Run(2, world =>
    {
        var (group, leader, followers) = Start(world);
        Assert.True(group.Await(group[leader].AddLearner(followers[1], SimulatedGroup.AddressOf(followers[1]))).IsDone);
        world[followers[1]].Crash();
        world.RunFor(Seconds(3));
        group.Write(leader);

        var change = group[followers[0]].PromoteMember(followers[1]);
        world.RunFor(Seconds(20));
        Assert.False(change.IsCompleted);
        group.Start(followers[1]);

        Assert.True(group.Await(change).IsDone);
    });

    private static (ZoneWorld Group, string Leader, string[] Followers) Start(SimulatedWorld world)
    {
        const string Nodes = "a1 a2 a3";
        var group = new ZoneWorld(world, Nodes);
        group.Write("a1");
        world.RunFor(Seconds(1));
        return (group, group.Leader, [.. Nodes.Split(' ').Except([group.Leader])]);
    }
}
