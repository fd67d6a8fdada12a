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
    public async Task Every_event_comes_once_and_a_reader_goes_on_where_it_was()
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
    public async Task Those_of_an_aggregate_that_goes_to_and_fro_keep_their_order_by_id_and_by_tag()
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
        Assert.Equal([2, 4, 6], await Numbers(smr.AggregateEventsByTag(RegionNodes.Region, "even").Where(read => read.Happened.AggregateId == "moved"), 3));

        async Task<IEnumerable<int>> Numbers(Source<RegionEvent, NotUsed> events, int count) =>
            await events.Take(count).Select(read => ((Added)read.Happened.Event).Number).RunWith(Sink.Seq<int>(), materializer).WaitAsync(5 * RegionNodes.Patience);
    }

    [Fact]
    public async Task Readers_share_the_slices_out_and_each_goes_on_behind_its_last_event()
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
            await events.Where(read => ids.Contains(read.Happened.AggregateId)).Take(count).RunWith(Sink.Seq<RegionEvent>(), materializer).WaitAsync(RegionNodes.Patience);
    }

    [Fact]
    public async Task A_reader_finds_the_shards_of_a_plan_that_is_too_large_for_one_reply()
    {
        await using var nodes = new RegionNodes(founders: 1, more: "group.max-command-bytes = 2 KiB").StartFounders();
        using var materializer = nodes.System("n1").Materializer();
        await nodes.Ask<int>("n1", "one", new Add(1));

        var read = await Smr.Get(nodes.System("n1")).AggregateEvents(RegionNodes.Region).RunWith(Sink.First<RegionEvent>(), materializer).WaitAsync(RegionNodes.Patience);

        Assert.Equal("one", read.Happened.AggregateId);
    }

    [Fact]
    public void The_places_of_an_event_count_those_that_were_passed_over_and_are_no_part_of_it()
    {
        var weaver = new FeedMerger(new Dictionary<int, long> { [1] = 4, [3] = 9 }, read => read.Happened.AggregateId == "wanted");
        var wanted = new RegionEvent(2, 1, new AggregateEvent("wanted", 1, new Added(1)));

        Assert.Empty(weaver.Add(new FeedPage().With(new RegionEvent(1, 5, new AggregateEvent("other", 1, new Added(1))))));
        var told = Assert.Single(weaver.Add(new FeedPage().With(wanted).With(new RegionEvent(2, 2, new AggregateEvent("later", 1, new Added(1))))));

        Assert.Equal(new Dictionary<int, long> { [1] = 5, [2] = 1, [3] = 9 }, told.Places.ToDictionary());
        Assert.Equal(wanted, told);
    }

    [Fact]
    public void A_skipped_event_releases_the_events_that_wait_for_it_and_a_failure_waits_for_them()
    {
        var weaver = new FeedMerger(new Dictionary<int, long>(), static _ => true);
        var moved = new RegionEvent(2, 1, new AggregateEvent("moved", 2, new Added(1)) { Follows = [new FeedPlace(1, 1)] });
        var failure = new InvalidDataException();

        Assert.Empty(weaver.Add(new FeedPage().With(moved).With(2, FeedEntry.Failed(failure))));
        Assert.Null(weaver.Failure);

        Assert.Equal([moved], weaver.Add(new FeedPage().With(1, new FeedEntry(1, 0, null, null))));
        Assert.Same(failure, weaver.Failure);
    }

    [Theory]
    [InlineData(-1, 5, "first")]
    [InlineData(6, 5, "last")]
    [InlineData(0, 1024, "last")]
    public void What_is_no_range_of_slices_is_refused(int first, int last, string wrong) =>
        Assert.Throws<ArgumentOutOfRangeException>(wrong, () => Smr.Get(_nodes.System("n4")).AggregateEventsBySlices(RegionNodes.Region, first, last));

    [Fact]
    public void Who_reads_must_have_started_the_region() =>
        Assert.Contains("StartAggregatesProxy", Assert.Throws<InvalidOperationException>(() => Smr.Get(_nodes.System("n1")).AggregateEvents("others")).Message, StringComparison.Ordinal);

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
            .WaitAsync(RegionNodes.Patience);
    }
}
