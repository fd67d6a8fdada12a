using Akka.Smr.Replicas.Zones;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Zones.ZoneWorld;

namespace Akka.Smr.TestKit.Scenarios.Zones;

/// <summary>Tests <c>leader-zone = auto</c>.</summary>
public sealed class AutomaticZoneTests
{
    private const string Auto = "leader-zone = auto, leader-zone-delay = 1 s, leader-zone-pause = 0 s";

    [Fact]
    public void Leadership_follows_the_load_once_and_stays_when_it_is_even_or_has_no_voter() => SimulatedWorld.Run(1, world =>
    {
        var group = new ZoneWorld(world, "a1 b1 c1 cp dp", Auto);
        group.TransferTo("a1");

        Assert.Empty(MovesDuring(4, "b1"));
        Assert.Equal(["c1"], MovesDuring(16, "cp", "c1", "cp", "cp", "a1"));
        Assert.Empty(MovesDuring(14, "a1", "b1"));
        Assert.Empty(MovesDuring(14, "dp"));
        Assert.Empty(group.Warnings);

        List<string> MovesDuring(double seconds, params string[] callers)
        {
            var before = group.Leaders.Count;
            for (var end = world.Now + Seconds(seconds); world.Now < end;)
                Array.ForEach(callers, caller => group.Write(caller));
            return group.Leaders[before..];
        }
    });

    [Fact]
    public void Zone_that_is_called_auto_still_gets_leadership() => SimulatedWorld.Run(2, world =>
    {
        var group = new ZoneWorld(world, "a1 b1 c1", Auto, static node => node == "c1" ? "akka.smr.zone = auto" : "");
        group.TransferTo("a1");

        group.AwaitLeaderIn('c');
    });

    [Theory]
    [InlineData(20, 10, 7, "a")]
    [InlineData(19, 10, 7, null)]
    [InlineData(1000, 0, 6, null)]
    [InlineData(1, 0, 50, null)]
    [InlineData(1, 0, 61, "a")]
    public void Zone_needs_two_thirds_of_enough_commands_in_six_periods(int own, int others, int seconds, string? busiest)
    {
        var demand = new ZoneDemand(Seconds(1));
        for (var second = 0; second < seconds; second++)
        {
            demand.Record("a", own, Seconds(second));
            demand.Record("", others, Seconds(second));
        }

        Assert.Equal(busiest, demand.Busiest);
    }
}
