using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Protocol.Records;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>A reader of a region receives the events of all aggregates, in order per aggregate, starting from its saved position.</summary>
[Trait("Category", "Slow")]
public sealed class RegionEventsTests(RegionTests.ThreeNodes three) : IClassFixture<RegionTests.ThreeNodes>
{
    private const int Aggregates = 30;

    private readonly RegionNodes _nodes = three.Nodes;

    [Fact]
    public async Task Every_event_is_delivered_once_and_a_reader_resumes_from_its_position()
    {
        await AddToAll(1);
        await AddToAll(2);
        var first = await Read(after: null, 2 * Aggregates);
        Assert.True(first.Select(read => read.Shard).Distinct().Count() > 1);

        await AddToAll(3);
        var places = first.GroupBy(read => read.Shard).ToDictionary(shard => shard.Key, shard => shard.Max(read => read.Offset));
        var rest = await Read(places, Aggregates);

        Assert.All(
            first.Concat(rest).GroupBy(read => read.Happened.AggregateId),
            aggregate => Assert.Equal([1, 2, 3], aggregate.Select(read => read.Happened.Sequence)));
        Assert.Equal(Aggregates, rest.Select(read => read.Happened.AggregateId).Distinct().Count());
    }

    [Fact]
    public async Task Events_of_an_aggregate_that_moves_between_shards_stay_in_order_by_id_and_by_tag()
    {
        var (smr, slice) = (Smr.Get(_nodes.System("n4")), Slices.Of("moved"));
        using var materializer = _nodes.System("n4").Materializer();
        var following = Numbers(smr.AggregateEventsById(RegionNodes.Region, "moved"), 6);
        for (var number = 1; number <= 6; number++)
        {
            await _nodes.Ask<int>("n4", "moved", new Add(number));
            var shard = (await _nodes.Plan("n1")).Slices[slice];
            Assert.Null((await smr.Region(RegionNodes.Region).Merge(shard, into: shard == 1 ? 2 : 1)).Detail);
            await _nodes.Until("n1", plan => !plan.IsMoving && plan.Slices[slice] != shard);
        }

        Assert.Equal([1, 2, 3, 4, 5, 6], await following);
        Assert.Equal([1, 2, 3, 4, 5, 6], await Numbers(smr.AggregateEventsById(RegionNodes.Region, "moved"), 6));
        Assert.Equal(
            [2, 4, 6],
            await Numbers(smr.AggregateEventsByTag(RegionNodes.Region, "even").Where(read => read.Happened.AggregateId == "moved"), 3));

        async Task<IEnumerable<int>> Numbers(Source<RegionEvent, NotUsed> events, int count) =>
            await events.Take(count).Select(read => ((Added)read.Happened.Event).Number).RunWith(Sink.Seq<int>(), materializer).WaitAsync(
                5 * RegionNodes.DefaultTimeout);
    }

    [Fact]
    public async Task Readers_partition_the_slices_and_each_resumes_after_its_last_event()
    {
        var smr = Smr.Get(_nodes.System("n4"));
        using var materializer = _nodes.System("n4").Materializer();
        string[] ids = [.. Enumerable.Range(0, Aggregates).Select(number => $"shared-{number}").OrderBy(id => Slices.Of(id))];
        var (lower, upper, border) = (ids[..10], ids[10..], Slices.Of(ids[10]));
        foreach (var id in ids)
            await _nodes.Ask<int>("n1", id, new Add(1));

        var begun = await Take(smr.AggregateEventsBySlices(RegionNodes.Region, border, 1023), 7);
        var rest = await Take(smr.AggregateEventsBySlices(RegionNodes.Region, border, 1023, begun[^1].Places), upper.Length - begun.Count);
        var others = await Take(smr.AggregateEventsBySlices(RegionNodes.Region, 0, Slices.Of(lower[^1])), lower.Length);

        Assert.Equal(upper.Order(), begun.Concat(rest).Select(read => read.Happened.AggregateId).Order());
        Assert.Equal(lower.Order(), others.Select(read => read.Happened.AggregateId).Order());

        async Task<IReadOnlyList<RegionEvent>> Take(Source<RegionEvent, NotUsed> events, int count) =>
            await events.Where(read => ids.Contains(read.Happened.AggregateId)).Take(count).RunWith(Sink.Seq<RegionEvent>(), materializer)
                .WaitAsync(RegionNodes.DefaultTimeout);
    }

    [Fact]
    public async Task A_reader_finds_the_shards_of_a_plan_that_is_too_large_for_one_reply()
    {
        await using var nodes = new RegionNodes(initialNodes: 1, more: "group.max-command-bytes = 2 KiB").StartInitialNodes();
        using var materializer = nodes.System("n1").Materializer();
        await nodes.Ask<int>("n1", "one", new Add(1));

        var read = await Smr.Get(nodes.System("n1")).AggregateEvents(RegionNodes.Region).RunWith(Sink.First<RegionEvent>(), materializer)
            .WaitAsync(RegionNodes.DefaultTimeout);

        Assert.Equal("one", read.Happened.AggregateId);
    }

    [Fact]
    public void Positions_of_an_event_include_filtered_events_and_do_not_affect_equality()
    {
        var merger = new FeedMerger(new Dictionary<int, long> { [1] = 4, [3] = 9 }, read => read.Happened.AggregateId == "wanted");
        var wanted = new RegionEvent(2, 1, new AggregateEvent("wanted", 1, new Added(1)));

        Assert.Empty(merger.Add(new FeedPage().With(new RegionEvent(1, 5, new AggregateEvent("other", 1, new Added(1))))));
        var delivered = Assert.Single(
            merger.Add(new FeedPage().With(wanted).With(new RegionEvent(2, 2, new AggregateEvent("later", 1, new Added(1))))));

        Assert.Equal(new Dictionary<int, long> { [1] = 5, [2] = 1, [3] = 9 }, delivered.Places.ToDictionary());
        Assert.Equal(wanted, delivered);
    }

    [Fact]
    public void A_skipped_event_releases_the_events_that_wait_for_it_and_a_failure_waits_for_them()
    {
        var merger = new FeedMerger(new Dictionary<int, long>(), static _ => true);
        var moved = new RegionEvent(2, 1, new AggregateEvent("moved", 2, new Added(1)) { Follows = [new ShardFeedOffset(1, 1)] });
        var failure = new InvalidDataException();

        Assert.Empty(merger.Add(new FeedPage().With(moved).With(2, FeedEntry.Failed(failure))));
        Assert.Null(merger.Failure);

        Assert.Equal([moved], merger.Add(new FeedPage().With(1, new FeedEntry(1, 0, null, null))));
        Assert.Same(failure, merger.Failure);
    }

    [Theory]
    [InlineData(-1, 5, "first")]
    [InlineData(6, 5, "last")]
    [InlineData(0, 1024, "last")]
    public void Invalid_slice_range_is_refused(int first, int last, string wrong) =>
        Assert.Throws<ArgumentOutOfRangeException>(
            wrong, () => Smr.Get(_nodes.System("n4")).AggregateEventsBySlices(RegionNodes.Region, first, last));

    [Fact]
    public void Reading_a_region_that_was_not_started_throws() =>
        Assert.Contains(
            "StartAggregatesProxy",
            Assert.Throws<InvalidOperationException>(() => Smr.Get(_nodes.System("n1")).AggregateEvents("others")).Message,
            StringComparison.Ordinal);

    private async Task AddToAll(int number)
    {
        for (var i = 0; i < Aggregates; i++)
            await _nodes.Ask<int>("n1", $"heard-{i}", new Add(number));
    }

    /// <summary>Reads on a node that hosts no aggregates.</summary>
    private async Task<IReadOnlyList<RegionEvent>> Read(IReadOnlyDictionary<int, long>? after, int count)
    {
        var system = _nodes.System("n4");
        using var materializer = system.Materializer();
        return await Smr.Get(system).AggregateEvents(RegionNodes.Region, after)
            .Where(read => read.Happened.AggregateId.StartsWith("heard-", StringComparison.Ordinal))
            .Take(count)
            .RunWith(Sink.Seq<RegionEvent>(), materializer)
            .WaitAsync(RegionNodes.DefaultTimeout);
    }
}
