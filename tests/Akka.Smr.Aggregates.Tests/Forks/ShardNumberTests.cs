using Akka.Smr.Aggregates.Placement;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Forks.ForkWorld;

namespace Akka.Smr.Aggregates.Tests.Forks;

/// <summary>A position names its shard by number, so a shard that is added after a fork must not get the number of a lost one.</summary>
[Hazard(98)]
public sealed class ShardNumberTests
{
    // The simulated clock starts in 2026.
    private const int SecondsIn2025 = 365 * 24 * 3600;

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

    [Fact]
    [Trait("Category", "Slow")]
    public void Numbers_jump_only_once_the_feature_level_is_no_longer_held() => Run(Orders, Replacement.Restore, static world =>
    {
        world.World[Solo].Reconfigure("akka.smr-upgrade.hold-feature-level = \"1.2.0\"");
        world.Restore("");
        world.Restore(world.Backup());
        Assert.Equal(1001, Split(world));

        world.World[Solo].Reconfigure("akka.smr-upgrade.hold-feature-level = off");
        world.Restart();
        world.Settle();

        Assert.InRange(Split(world), SecondsIn2025, SecondsIn2025 + world.World.Now.TotalSeconds);
    });

    private static int Split(ForkWorld world) => world.Reshape(static region => region.Split(1)).LastNumber;
}
