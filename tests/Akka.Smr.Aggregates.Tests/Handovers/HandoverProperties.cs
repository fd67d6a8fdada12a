using Akka.Actor;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Handovers;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Tests.Examples;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Handovers;

/// <summary>
/// Moves slices back and forth between three shards while clients write. Several handover protocol instances run at once, including those
/// of finished handovers. They fail and close at random, their replies are lost, old requests are redelivered, and shards restart from
/// snapshots.
/// </summary>
[Collection(nameof(OneSystem))]
[Trait("Category", "Slow")]
public sealed class HandoverProperties(OneSystem one)
{
    private static readonly string[] Ids = ["a", "b", "c", "d", "e", "f"];

    private readonly LoggedShard[] _shards =
        [.. Enumerable.Range(1, 3).Select(number => new LoggedShard(one.System, Props.Create<Account>(), number))];
    private readonly List<RegionEvent>[] _feeds = [[], [], []];
    private readonly Dictionary<int, int> _plan = Ids.ToDictionary(id => Slices.Of(id), _ => 1);
    private readonly Dictionary<string, int> _written = Ids.ToDictionary(id => id, _ => 0);
    private readonly List<(int Shard, object Request)> _sent = [];
    private readonly List<HandoverProtocol> _protocols = [];
    private RegionHandover _handover = new(0, 1, 2, []);
    private int _moved;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 12)];

    [Theory]
    [MemberData(nameof(Seeds))]
    [Hazard(75)]
    public void No_slice_is_served_twice_and_each_aggregate_has_one_history(int seed)
    {
        var random = new Random(seed);
        var keys = AddKeys(perSlice: seed % 2 * 5);
        StartHandover(random);
        for (var step = 0; _handover.Number < 25; step++)
        {
            Assert.InRange(step, 0, 50_000);
            Step(random);
            Assert.All(_plan.Keys, slice => Assert.InRange(Servers(slice).Count, 0, 1));
        }

        Assert.InRange(_moved, 10, int.MaxValue);
        Assert.All(Ids, id => Assert.Equal(_written[id], _shards[_plan[Slices.Of(id)] - 1].Ask(id, new GetBalance())));
        Assert.All(_shards, shard => Assert.Equal(
            keys.Where(key => _plan[key.Slice] == shard.Number).Order().Select(key => key.Cursor),
            shard.Parts().OfType<KeyPart>().SelectMany(part => part.ToRows()).Order().Select(key => key.Cursor)));
        foreach (var wanted in new[] { Ids, Ids[..1], Ids[2..4] })
        {
            var events = MergeFeeds(random, wanted).ToLookup(read => read.Happened.AggregateId);
            Assert.All(
                wanted, id => Assert.Equal(Enumerable.Range(1, _written[id]), events[id].Select(read => (int)read.Happened.Sequence)));
            Assert.All(
                events, own => Assert.All(own.Zip(own.Skip(1)), pair => Assert.True(pair.First.SliceOffset < pair.Second.SliceOffset)));
        }
    }

    private static T Pick<T>(Random random, IReadOnlyList<T> all) => all[random.Next(all.Count)];

    private List<KeyRow> AddKeys(int perSlice)
    {
        List<KeyRow> keys =
        [
            .. from slice in _plan.Keys
               from id in Enumerable.Range(1, perSlice)
               select new KeyRow(slice, KeyRowKind.Key, expiresAt: id, (uint)id, new byte[100]),
        ];
        if (keys.Count > 0)
            _shards[0].Inner.Load([_shards[0].Inner.Encode(KeyPart.Of(keys))]);
        return keys;
    }

    private List<int> Servers(int slice) =>
        [.. _shards.Where(shard => shard.Tell(new GetSliceOwner(slice)) is WrongShard said && said.Shard == shard.Number)
            .Select(shard => shard.Number)];

    private void Step(Random random)
    {
        var protocol = Pick(random, _protocols);
        switch (random.Next(100))
        {
            case < 20:
                Write(Pick(random, _shards), Pick(random, Ids));
                break;
            case < 32 when _sent.Count > 0:
                var (shard, question) = _sent[^(1 + random.Next(Math.Min(_sent.Count, random.Next(2) == 0 ? 20 : 500)))];
                _shards[shard - 1].Tell(question);
                break;
            case < 34:
                Pick(random, _shards).Restart();
                break;
            case < 37 when _protocols.Count < 3:
                _protocols.Add(new HandoverProtocol(_handover, chunkBytes: 300 + random.Next(3000)));
                break;
            case 37:
                protocol.Close();
                break;
            case 38 or 39:
                _sent.Add(protocol.Next);
                protocol.Fail("By chance.");
                break;
            default:
                DeliverNext(protocol, random);
                break;
        }
    }

    /// <summary>Retries the last command, then sends the next one.</summary>
    private void Write(LoggedShard shard, string id)
    {
        for (var (number, last) = (Math.Max(1, _written[id]), _written[id] + 1); number <= last; number++)
        {
            var reply = shard.Run(id, new Deposit(1), "writer", number);
            if (reply is WrongShard)
                return;
            Assert.Equal(_written[id] = number, reply);
        }

        var feed = _feeds[shard.Number - 1];
        feed.Add(new RegionEvent(shard.Number, feed.Count + 1, shard.Inner.TakeEvents().Single()));
    }

    private void DeliverNext(HandoverProtocol protocol, Random random)
    {
        _sent.Add(protocol.Next);
        var reply = _shards[protocol.Next.Shard - 1].Tell(protocol.Next.Request);
        Assert.Null(reply as Exception);
        if (random.Next(10) > 0)
            protocol.OnReply(reply);
        if (protocol.Outcome is not { } outcome)
            return;
        _protocols.Remove(protocol);
        if (outcome.Number != _handover.Number)
            return;
        foreach (var slice in outcome.Slices)
            _plan[slice] = _handover.To;
        _moved += outcome.Slices.Count;
        Assert.All(_plan, slice => Assert.Equal([slice.Value], Servers(slice.Key)));
        StartHandover(random);
    }

    private void StartHandover(Random random)
    {
        var from = _plan[Slices.Of(Pick(random, Ids))];
        _handover = new RegionHandover(
            _handover.Number + 1,
            from,
            1 + ((from + random.Next(2)) % 3),
            [.. _plan.Keys.Where(slice => _plan[slice] == from && random.Next(4) > 0).Order()]);
        _protocols.Add(new HandoverProtocol(_handover, chunkBytes: 1000));
    }

    /// <summary>Reads the feeds at random speeds. Every few events, restarts from the positions of the last event.</summary>
    private List<RegionEvent> MergeFeeds(Random random, string[] wanted)
    {
        var (delivered, all) = (new List<RegionEvent>(), wanted.Sum(id => _written[id]));
        while (delivered.Count < all)
        {
            var places = delivered.LastOrDefault()?.Places ?? new Dictionary<int, long>();
            var (merger,
                enough) = (new FeedMerger(places, read => wanted.Contains(read.Happened.AggregateId)), Math.Min(
                    all, delivered.Count + 1 + random.Next(30)));
            var unread = _shards.Select(shard =>
                new Queue<RegionEvent>(_feeds[shard.Number - 1].Skip((int)places.GetValueOrDefault(shard.Number)))).ToList();
            var pages = new FeedPage?[_feeds.Length];
            while (delivered.Count < enough)
            {
                var feed = Pick(
                    random,
                    [.. Enumerable.Range(0, pages.Length).Where(
                        feed => unread[feed].Count > 0 && pages[feed] is not { Consumed.Task.IsCompleted: false })]);
                var page = pages[feed] = new FeedPage();
                for (var size = 1 + random.Next(3); size > 0 && unread[feed].TryDequeue(out var next); size--)
                    page.With(next);
                delivered.AddRange(merger.Add(page).Take(enough - delivered.Count));
            }
        }

        return delivered;
    }
}
