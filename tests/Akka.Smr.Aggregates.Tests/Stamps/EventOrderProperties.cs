using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Events.Order;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.Protocol.Records;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Stamps;

/// <summary>Reads a model of two regions whose clocks differ and whose slices move, through lagging feeds and outdated promises.</summary>
public sealed class EventOrderProperties
{
    private const int Regions = 2;
    private const int Shards = 3;

    // The model moves the slices in this many parts.
    private const int Parts = 4;

    [Fact]
    public void Live_reader_with_restarts_gets_all_events_by_stamp_region_and_shard()
    {
        for (var seed = 1; seed <= 60; seed++)
        {
            var world = new World(new Random(seed), breaksPromises: false);

            var live = world.Run();

            Assert.True(world.All.OrderBy(static one => (one.Stamp, one.Region, one.Shard)).SequenceEqual(live), $"seed {seed}");
        }
    }

    [Fact]
    public void Events_below_an_earlier_bound_are_late_but_complete_and_in_the_order_of_their_aggregates()
    {
        var late = 0;
        for (var seed = 1; seed <= 30; seed++)
        {
            var world = new World(new Random(seed), breaksPromises: true);

            var live = world.Run();

            Assert.True(world.All.OrderBy(AggregateOf).SequenceEqual(live.OrderBy(AggregateOf)), $"seed {seed}");
            late += live.Zip(live.Skip(1)).Count(static pair => pair.First.Stamp > pair.Second.Stamp);
        }

        Assert.NotEqual(0, late);

        static (int, int) AggregateOf(Published one) => (one.Region, one.Part);
    }

    [Fact]
    public void Bound_is_zero_until_each_slice_has_a_promise_with_the_ends_of_its_feeds()
    {
        var bounds = new SliceBounds();
        bounds.Add(PromiseOf(50, [0, 1, 2], [new(1, 7)]));
        bounds.Add(PromiseOf(90, [3], ends: null));
        Assert.Equal(0, bounds.Least);

        bounds.Add(PromiseOf(40, [3], [new(1, 5), new(2, 3)]));

        Assert.Equal((40, 7, 3), (bounds.Least, bounds.Ends[1], bounds.Ends[2]));
    }

    [Fact]
    public void End_that_a_fork_has_lost_is_reached_at_the_gap_and_a_failure_waits_for_no_feed()
    {
        var (order, ready) = (new EventOrder(regions: 1), new List<OrderedEvent>());
        var merger = new FeedMerger(new Dictionary<int, long> { [1] = 5 }, static _ => true);
        var bound = new OrderBound(100, [new Dictionary<int, long> { [1] = 9, [2] = 1 }]);
        order.Add(0, merger, new FeedPage().With(2, new FeedEntry(1, 60, new AggregateEvent("a", 1, "event"), null)));
        Assert.Equal(OrderObstacle.UnreadFeed, order.Take(bound, ready));
        Assert.Equal((0, 1), Assert.Single(order.UnreadFeeds(bound)));

        order.Add(0, merger, new FeedPage().With(1, new FeedEntry(1L << 33, 0, null, null) { EndsGap = true }));
        order.Take(bound, ready);
        order.Add(0, merger, new FeedPage().With(1, FeedEntry.Failed(new FormatException())));
        order.Take(new OrderBound(100, [new Dictionary<int, long> { [3] = 1 }]), ready);

        Assert.Equal(2, Assert.Single(ready).Read.Shard);
        Assert.IsType<FormatException>(order.Failure);
    }

    private static ShardStamp PromiseOf(long stamp, ICollection<int> parts, IReadOnlyList<ShardFeedOffset>? ends) =>
        new(StampStatus.Done, stamp)
        {
            Served = [.. Enumerable.Range(0, Parts).SelectMany(part =>
                Enumerable.Repeat(parts.Contains(part) ? byte.MaxValue : byte.MinValue, Slices.Count / 8 / Parts))],
            FeedEnds = ends,
        };

    private sealed record Published(int Region, int Shard, int Part, long Offset, long Stamp);

    private sealed class Shard(int region, int number, int skew)
    {
        public int Region => region;

        public int Number => number;

        public int Skew => skew;

        public long Closed { get; set; }

        public List<FeedEntry> Feed { get; } = [];

        /// <summary>The served parts, each with the ends of its earlier feeds.</summary>
        public Dictionary<int, ShardFeedOffset[]> Trails { get; } = [];

        public List<ShardStamp> Promises { get; } = [];

        /// <summary>The last event that the reader has got in a page.</summary>
        public long Sent { get; set; }

        public FeedPage? Page { get; set; }

        public void Promise() =>
            Promises.Add(PromiseOf(Closed, Trails.Keys, [new(number, Feed.Count), .. Trails.Values.SelectMany(static trail => trail)]));
    }

    private sealed class World(Random random, bool breaksPromises)
    {
        private readonly List<Published> _read = [];
        private readonly List<Shard> _shards =
            [.. Enumerable.Range(0, Regions * Shards).Select(at => new Shard(at / Shards, 1 + (at % Shards), random.Next(60)))];

        private FeedMerger[] _mergers = [];
        private EventOrder _order = new(Regions);
        private OrderBound _bound = OrderBound.None;
        private long _now = 1;

        public List<Published> All { get; } = [];

        public List<Published> Run()
        {
            foreach (var (region, part) in Enumerable.Range(0, Regions * Parts).Select(static at => Math.DivRem(at, Parts)))
                _shards[(region * Shards) + (part % 2)].Trails[part] = [];
            _shards.ForEach(static shard => shard.Promise());
            Restart();
            for (var step = 0; step < 300; step++)
                Step(_shards[random.Next(_shards.Count)]);
            for (var round = 0; round < 1000 && _read.Count < All.Count; round++)
            {
                _shards.ForEach(Deliver);
                _shards.ForEach(Close);
                Survey(lag: 0);
            }

            return _read;
        }

        private void Step(Shard shard)
        {
            _now += random.Next(2);
            Action action = random.Next(20) switch
            {
                < 6 => () => Publish(shard),
                6 => () => Move(shard, _shards[(shard.Region * Shards) + random.Next(Shards)]),
                < 10 => () => Close(shard),
                < 16 => () => Deliver(shard),
                16 when random.Next(6) == 0 => Restart,
                _ => () => Survey(lag: 3),
            };
            action();
        }

        private void Publish(Shard shard)
        {
            if (shard.Trails.Count == 0)
                return;
            var (part, trail) = shard.Trails.ElementAt(random.Next(shard.Trails.Count));
            shard.Closed = Math.Max(breaksPromises && random.Next(5) == 0 ? 0 : shard.Closed + 1, _now + shard.Skew);
            All.Add(new Published(shard.Region, shard.Number, part, shard.Feed.Count + 1, shard.Closed));
            shard.Feed.Add(new FeedEntry(All[^1].Offset, shard.Closed, new AggregateEvent("id", 1, All[^1]) { Follows = trail }, null));
            shard.Promise();
        }

        private void Move(Shard source, Shard target)
        {
            var part = random.Next(Parts);
            if (source == target || !source.Trails.Remove(part, out var trail))
                return;
            target.Trails[part] = [.. trail, new(source.Number, source.Feed.Count)];
            target.Closed = Math.Max(target.Closed, source.Closed);
            source.Promise();
            target.Promise();
        }

        /// <summary>A shard without slices is never asked.</summary>
        private void Close(Shard shard)
        {
            if (shard.Trails.Count == 0)
                return;
            shard.Closed = Math.Max(shard.Closed, _order.Newest);
            shard.Promise();
        }

        private void Survey(int lag)
        {
            var regions = Enumerable.Range(0, Regions).Select(static _ => new SliceBounds()).ToList();
            foreach (var shard in _shards)
            {
                var promise = shard.Promises[Math.Max(0, shard.Promises.Count - 1 - random.Next(lag + 1))];
                if (promise.Served.Any(static bits => bits != 0))
                    regions[shard.Region].Add(promise);
            }

            _bound = OrderBound.Of(regions);
            Take();
        }

        private void Deliver(Shard shard)
        {
            if (shard.Page is { Consumed.Task.IsCompleted: false } || shard.Sent == shard.Feed.Count)
                return;
            shard.Page = shard.Feed.Skip((int)shard.Sent).Take(1 + random.Next(4))
                .Aggregate(new FeedPage(), (page, entry) => page.With(shard.Number, entry));
            shard.Sent += shard.Page.Events.Count;
            _order.Add(shard.Region, _mergers[shard.Region], shard.Page);
            Take();
        }

        private void Take()
        {
            var ready = new List<OrderedEvent>();
            _order.Take(_bound, ready);
            _read.AddRange(ready.Select(static next => (Published)next.Read.Happened.Event));
        }

        private void Restart()
        {
            foreach (var shard in _shards)
            {
                shard.Sent = _read.Count(one => one.Region == shard.Region && one.Shard == shard.Number);
                shard.Page = null;
            }

            _mergers = [.. _shards.Chunk(Shards).Select(MergerOf)];
            _order = new EventOrder(Regions);
            _bound = OrderBound.None;
            for (var region = 0; region < Regions; region++)
                _order.Add(region, _mergers[region], new FeedPage());

            static FeedMerger MergerOf(Shard[] shards) =>
                new(shards.ToDictionary(static shard => shard.Number, static shard => shard.Sent), static _ => true);
        }
    }
}
