using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Examples;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Tests upgrading aggregates across several versions of their class.</summary>
[Collection(nameof(OneSystem))]
public sealed class VersionTests(OneSystem one)
{
    [Fact]
    public void Active_and_passivated_aggregates_are_upgraded_to_the_next_version()
    {
        var shard = Begin(awake: 1);
        shard.SwitchTo(2);
        Assert.Equal(new CountV2(5, 100), Ask(shard, "a"));
        Assert.Equal(6, Count(shard, "a", 1));
        Assert.Equal(new CountV2(6, 101), Ask(shard, "a"));

        // Aggregate b received no message in version 2.
        shard.SwitchTo(3);
        Assert.Equal(new CountV3(6, 101, "2"), Ask(shard, "a"));
        Assert.Equal(new CountV3(7, 100, "2"), Ask(shard, "b"));
        Assert.Equal(new CountV3(0, 0, "3"), Ask(shard, "c"));
        Assert.Equal([3L, 3L], [Sequence(shard, "a"), Sequence(shard, "b")]);
    }

    [Fact]
    public void A_snapshot_of_a_new_version_has_nothing_of_the_old_one()
    {
        var shard = Begin(awake: 1);
        shard.SwitchTo(2);
        var saved = shard.Save();
        var old = typeof(CountV1).FullName!;
        Assert.DoesNotContain(saved, part => System.Text.Encoding.UTF8.GetString(part).Contains(old, StringComparison.Ordinal));
        var other = one.Shard<CounterV2>();
        other.Load(saved);
        Assert.Equal(new CountV2(7, 100), Ask(other, "b"));
    }

    [Fact]
    public void Aggregate_that_cannot_be_upgraded_does_not_block_others()
    {
        var shard = Begin(awake: 1000);
        shard.SwitchTo(2);
        Count(shard, "a", -100);
        shard.SwitchTo(3);
        Assert.Equal("It never was negative.", shard.Run(new AggregateCommand("a", new Count(1))).WhyNot);
        Assert.Equal(8L, Count(shard, "b", 1));
    }

    [Fact]
    public void Old_event_is_upcast_to_its_current_type()
    {
        var shard = one.Shard<CounterV2>();
        Assert.Equal(new Counted(3), shard.RoundTrip(new CountedV1("3")));
        Assert.Equal(new CountV2(7, 1), AggregateTest.Of<CounterV2>().Given(new CountedV0(7)).State<CountV2>());
    }

    private InMemoryShard Begin(int awake)
    {
        var shard = one.Shard<Counter>(awake);
        shard.Restore(1);
        Count(shard, "a", 5);
        Count(shard, "b", 3);
        Count(shard, "b", 4);
        Assert.Equal(new CountV1(7), Ask(shard, "b"));
        return shard;
    }

    private static object? Count(InMemoryShard shard, string id, int by) => shard.Run(new AggregateCommand(id, new Count(by))).Reply;

    private static object? Ask(InMemoryShard shard, string id) => shard.Ask(new AggregateQuery(id, new GetCount())).Reply;

    private static long Sequence(InMemoryShard shard, string id)
    {
        shard.TakeEvents();
        Count(shard, id, 0);
        return shard.TakeEvents()[0].Sequence;
    }

    private sealed record CountedV1(string By) : IFormerEvent
    {
        public object Today() => new Counted(int.Parse(By, System.Globalization.CultureInfo.InvariantCulture));
    }

    private sealed record CountedV0(int By) : IFormerEvent
    {
        public object Today() => new CountedV1(By.ToString(System.Globalization.CultureInfo.InvariantCulture));
    }
}
