using Akka.Actor;
using Akka.Smr.Aggregates.Handovers;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Examples;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Disk;

/// <summary>Hands over slices that are many times larger than a chunk, between shards on disk and in memory.</summary>
[Collection(nameof(OneSystem))]
[Trait("Category", "Slow")]
public sealed class PagedHandoverTests(OneSystem one)
{
    private const int ChunkBytes = 2500;

    private static readonly int[] Moving = [7, 8];
    private static readonly string[] Ids = [.. Moving.SelectMany(static slice => ShardReplicas.IdsIn(slice, 40))];

    private readonly ShardReplicas _source = new(one.System, Props.Create<Account>(), 1);
    private readonly ShardReplicas _target = new(one.System, Props.Create<Account>(), 2);

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Slices_arrive_with_their_timers_and_sessions_and_the_target_ends_on_disk(bool isSourceOnDisk, bool isTargetOnDisk)
    {
        Fill(isSourceOnDisk);
        if (isTargetOnDisk)
            _target.Tell(new MoveToDisk());
        _source.Run(Ids[0], new Remind("x"));
        _source.Run(Ids[1], new Hold("rent", 1, 5));
        _source.OnAll(static replica => replica.Run(Ids[2], new Deposit(0), "customer", 1));

        var pages = _source.Finish(NewProtocol(1), _target).OfType<LinkedTransfer>().Where(static one => one.IsPage).ToList();

        Assert.Equal(isSourceOnDisk, pages.Count > 5);
        Assert.All(pages, static page => Assert.InRange(page.Chunk.Length, 1, 2 * ChunkBytes));
        Assert.Equal(2, _target.OnAll(static replica => replica.AdvanceTime(5)));
        Assert.Equal(3, _target.OnAll(static replica => replica.Run(Ids[2], new Deposit(9), "customer", 1)));
        Assert.All(_target.All, static replica => Assert.Single(replica.Calls));
        AssertServedOnlyBy(_target, _source);
    }

    [Fact]
    public void Target_that_crashes_between_pages_and_then_rejects_the_batch_deletes_its_staged_rows()
    {
        var protocol = StageSomePages();
        Array.ForEach(_target.All, static replica => replica.Restart());
        Assert.IsType<WrongShard>(_target.Ask(Ids[0], new GetBalance()));
        Assert.IsType<WrongShard>(_source.Ask(Ids[0], new GetBalance()));
        Assert.Equal(0, _target.Stats.Aggregates);

        protocol.Fail("The driver gave up.");
        _source.Finish(protocol, _target);

        Assert.Empty(protocol.Outcome!.Slices);
        AssertServedOnlyBy(_source, _target);
        _source.Finish(NewProtocol(2), _target);
        AssertServedOnlyBy(_target, _source);
    }

    [Fact]
    public void New_driver_continues_after_the_staged_pages()
    {
        StageSomePages();
        Array.ForEach([.. _source.All, .. _target.All], static replica => replica.Restart());
        var (staged, protocol) = (_target.RowCount, NewProtocol(1));

        while (_target.RowCount == staged)
            _source.Step(protocol, _target);

        Assert.InRange(_target.RowCount, staged + 1, int.MaxValue);
        _source.Finish(protocol, _target);
        AssertServedOnlyBy(_target, _source);
    }

    [Fact]
    public void Recovery_that_stops_a_handover_deletes_its_staged_rows()
    {
        StageSomePages();

        _target.Tell(new StopHandovers(1));

        Assert.Equal(0, _target.RowCount);
    }

    [Fact]
    public void Pages_that_were_staged_before_an_upgrade_are_sent_again_in_the_new_version()
    {
        var (source, target) = (Counters(1), Counters(2));
        source.Tell(new MoveToDisk());
        Array.ForEach(Ids, id => source.Run(id, new Count(5)));
        var protocol = NewProtocol(1);
        while (target.RowCount == 0)
            source.Step(protocol, target);

        Array.ForEach([source, target], static shard => shard.SwitchTo(2));
        source.Finish(protocol, target);

        Assert.All(target.All[0].Rows, static row => Assert.Equal(2, row.Value.Span[0]));
        Assert.All(Ids, id => Assert.Equal(new CountV2(5, 100), target.Ask(id, new GetCount())));

        ShardReplicas Counters(int number)
        {
            var shard = new ShardReplicas(one.System, Props.Create<CounterV2>(), number);
            Array.ForEach(shard.All, static replica => replica.Inner.Restore(1));
            return shard;
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Slices_move_back_and_forth_intact_despite_rival_drivers_duplicates_rejections_and_restarts(int seed)
    {
        Fill(isOnDisk: true);
        var (random, sent, moved) = (new Random(seed), new List<(int Shard, object Request)>(), 0);
        ShardReplicas[] shards = [_source, _target];
        for (var (number, owner) = (1, 1); number <= 6; number++)
        {
            var handover = new RegionHandover(number, owner, 3 - owner, [Moving[0]]);
            HandoverProtocol[] rivals = [new(handover, ChunkBytes), new(handover, 400 + random.Next(ChunkBytes))];
            for (var step = 0; rivals.All(static rival => rival.Outcome is null); step++)
            {
                Assert.InRange(step, 0, 5000);
                var protocol = rivals[random.Next(4) / 3];
                sent.Add(protocol.Next);
                var chance = random.Next(200);
                if (chance < 30 && sent[random.Next(sent.Count)] is var (shard, request))
                    shards[shard - 1].Tell(request);
                else if (chance < 36)
                    shards[random.Next(2)].All[random.Next(3)].Restart();
                else if (chance < 37)
                    protocol.Fail("By chance.");
                else
                    shards[owner - 1].Step(protocol, shards[2 - owner]);
            }

            if (rivals.Any(static rival => rival.Outcome?.Slices.Count > 0))
                (owner, moved) = (3 - owner, moved + 1);
            Assert.All(Ids[..40], (id, place) => Assert.Equal(place + 1, shards[owner - 1].Ask(id, new GetBalance())));
            Assert.Equal(Ids.Length, _source.RowCount + _target.RowCount);
            Array.ForEach(shards, static each => each.AssertEqual());
        }

        Assert.InRange(moved, 2, 6);
    }

    private static HandoverProtocol NewProtocol(long number) => new(new RegionHandover(number, 1, 2, Moving), ChunkBytes);

    private static void AssertServedOnlyBy(ShardReplicas owner, ShardReplicas other)
    {
        Assert.All(Ids, (id, place) => Assert.Equal(place + 1, owner.Ask(id, new GetBalance())));
        Assert.All(Ids, id => Assert.IsType<WrongShard>(other.Ask(id, new GetBalance())));
        Assert.Equal((Ids.Length, Ids.Length, 0, 0), (owner.Stats.Aggregates, owner.RowCount, other.Stats.Aggregates, other.RowCount));
        owner.AssertEqual();
        other.AssertEqual();
    }

    private void Fill(bool isOnDisk)
    {
        if (isOnDisk)
            _source.Tell(new MoveToDisk());
        foreach (var (place, id) in Ids.Index())
            _source.Run(id, new Deposit(place + 1));
    }

    private HandoverProtocol StageSomePages()
    {
        Fill(isOnDisk: true);
        var protocol = NewProtocol(1);
        while (_target.RowCount < 15)
            _source.Step(protocol, _target);
        Assert.InRange(_target.RowCount, 15, 39);
        return protocol;
    }
}
