using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Tests.Placement;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Forks.ForkWorld;

namespace Akka.Smr.Aggregates.Tests.Forks;

/// <summary>A position names its shard by number, so a shard that is added after a fork must not get the number of a lost one.</summary>
[Hazard(98)]
public sealed class ShardNumberTests
{
    [Theory]
    [InlineData(1970)]
    [InlineData(2030)]
    [InlineData(9999)]
    public void Numbers_keep_rising_whatever_the_clock_shows(int year)
    {
        var (now, last) = (new DateTimeOffset(year, 1, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeSeconds(), 3);
        for (var fork = 0; fork < 10_000; fork++)
        {
            var next = new ShardNumbers(UsesClock: true).LastSkipped(last, (now + fork) * 1_000_000, withoutClock: last + 1000);
            Assert.InRange(next, last + 1L, int.MaxValue);
            last = next + 1;
        }
    }

    [Fact]
    public void Restore_skips_the_numbers_of_an_earlier_fork_whose_clock_was_ahead()
    {
        var (now, numbers) = (new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero), new ShardNumbers(UsesClock: true));
        var fresh = new PlanState(PlacementRules.InitialPlan(PlacementRules.Nodes(3), shards: 2, replicas: 3), null);

        var ahead = Restore(fresh, now.AddDays(1));

        Assert.InRange(Restore(ahead, now).Growth!.LastShard - ahead.Growth!.LastShard, 500, 1500);

        PlanState Restore(PlanState saved, DateTimeOffset time) =>
            RestoredPlan.Restore(fresh, new BackupSeed("backup", RestoredPlan.Save(saved.Plan)), time, numbers);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public void Backup_that_is_restored_twice_repeats_no_number(bool hasJustForked) => Run(Orders, Replacement.Restore, world =>
    {
        if (hasJustForked)
        {
            world.Restore(world.Backup());
            Split(world);
        }

        var backup = world.Backup();
        List<int> numbers = [Split(world)];
        for (var restores = 0; restores < 2; restores++)
        {
            world.Restore(backup);
            numbers.AddRange(Split(world), Split(world));
        }

        Assert.Distinct(numbers);
    });

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Replacement.Recovery)]
    [InlineData(Replacement.Promotion)]
    public void Forks_of_one_state_at_different_times_use_different_numbers(Replacement kind)
    {
        var numbers = new List<int>();
        foreach (var delay in new[] { TimeSpan.Zero, TimeSpan.FromSeconds(10) })
        {
            Run(Orders, kind, world =>
            {
                world.EndPrefix();
                world.World.RunFor(delay);
                world.Replace();
                numbers.Add(Split(world));
            });
        }

        Assert.Distinct(numbers);
    }

    private static int Split(ForkWorld world) => world.Reshape(static region => region.Split(1)).LastNumber;
}
