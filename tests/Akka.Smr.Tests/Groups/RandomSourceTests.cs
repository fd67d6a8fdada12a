using Akka.Actor;
using Akka.Smr.Runtime.Randomness;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests the per-system random source, whose sequence for a given seed must never change.</summary>
public class RandomSourceTests
{
    [Fact]
    public void Seed_produces_a_stable_sequence()
    {
        var random = RandomSource.FromSeed("7");
        Assert.Equal([11304521301537036197UL, 3001556243746390133UL], [random.NextULong(), random.NextULong()]);
        Assert.Equal(Guid.Parse("5678016c-88e6-4ddb-91ae-29cacd9a0aea"), random.NextGuid());
    }

    [Fact]
    [Hazard(32)]
    public async Task Seeded_numbers_differ_between_systems_purposes_and_calls()
    {
        var first = await Draw("akka.smr.random-seed = 7");
        Assert.Empty(first.Intersect(await Draw("akka.smr.random-seed = 7")));
        Assert.Equal(first.Length, first.Distinct().Count());
    }

    [Fact]
    public async Task Unseeded_systems_draw_different_numbers()
    {
        var first = await Draw("");
        Assert.Empty(first.Intersect(await Draw("akka.smr.random-seed = \"\"")));
    }

    [Fact]
    public void Bounded_numbers_are_uniformly_distributed()
    {
        var random = RandomSource.FromSeed("bounds");
        var counts = new int[7];
        for (var i = 0; i < 70_000; i++)
            counts[random.Next(7)]++;
        Assert.All(counts, count => Assert.InRange(count, 9_600, 10_400));

        Assert.Equal(0, random.Next(1));
        Assert.Equal(TimeSpan.Zero, random.Next(TimeSpan.Zero));
        Assert.InRange(random.Next(TimeSpan.FromTicks(3)).Ticks, 0, 2);
        Assert.Throws<ArgumentOutOfRangeException>(() => random.Next(0));
        Assert.Throws<ArgumentOutOfRangeException>(() => random.Next(TimeSpan.FromTicks(-1)));
    }

    private static async Task<ulong[]> Draw(string config)
    {
        var system = ActorSystem.Create("chance", config);
        ulong[] drawn =
        [
            RandomSource.For(system, "a").NextULong(), RandomSource.For(system, "a").NextULong(), RandomSource.For(system, "b").NextULong()
        ];
        await system.Terminate();
        return drawn;
    }
}
