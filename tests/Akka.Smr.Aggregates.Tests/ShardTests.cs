using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Examples;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Tests a shard that hosts many aggregates.</summary>
[Collection(nameof(OneSystem))]
public sealed class ShardTests(OneSystem one)
{
    [Fact]
    public void Aggregates_beyond_the_active_limit_are_passivated()
    {
        var shard = one.Shard<Account>(awake: 10);
        for (var i = 0; i < 100; i++)
            shard.Run(new AggregateCommand($"{i}", new Deposit(i)));
        Assert.Equal((100, 10), shard.Machine.Count);
        for (var i = 0; i < 100; i++)
            Assert.Equal(i, shard.Ask(new AggregateQuery($"{i}", new GetBalance())).Reply);
        Assert.Equal((100, 10), shard.Machine.Count);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    public void Refused_commands_queries_and_ended_aggregates_leave_no_record(int awake)
    {
        var shard = one.Shard<Account>(awake);
        Assert.Equal("only 0 left", shard.Run(new AggregateCommand("a", new Withdraw(1))).WhyNot);
        Assert.Equal("bang", shard.Run(new AggregateCommand("b", new Explode("decision"))).WhyNot);
        Assert.Equal(0, shard.Ask(new AggregateQuery("c", new GetBalance())).Reply);
        Assert.Equal((0, 0), shard.Machine.Count);

        shard.Run(new AggregateCommand("d", new Deposit(1)));
        shard.Run(new AggregateCommand("e", new Remind("")));
        Assert.Equal((2, Math.Min(2, awake)), shard.Machine.Count);
        shard.Run(new AggregateCommand("d", new Close()));
        shard.Answer(call => new AggregateEffectResult(call.Id, new Release("nothing"), call.CreatedAtIndex));
        Assert.Equal((0, 0), shard.Machine.Count);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    public void Aggregate_with_only_a_timer_is_removed_after_the_timer_fires(int awake)
    {
        var shard = one.Shard<Alarm>(awake);
        shard.Run(new AggregateCommand("a", new Deposit(1)));
        Assert.Equal(1, shard.Machine.Count.All);
        Assert.Equal("ring", shard.RunNextTimer(TimeSpan.FromSeconds(1))?.Reply);
        Assert.Equal(0, shard.Machine.Count.All);
    }

    [Fact]
    public void Aggregate_events_are_published_to_the_shard_feed()
    {
        var shard = one.Shard<Account>();
        shard.ClusterTime = TimeSpan.FromSeconds(3);
        shard.Run(new AggregateCommand("a", new Deposit(5000)));
        shard.Run(new AggregateCommand("b", new Deposit(1)));
        shard.Run(new AggregateCommand("a", new Hold("x", 7, 1)));
        shard.Run(new AggregateCommand("a", new Withdraw(1_000_000)));
        shard.Run(new AggregateCommand("a", new Close()));
        shard.Run(new AggregateCommand("a", new Deposit(2)));

        var events = shard.TakeEvents();
        Assert.Equal(["a1", "b1", "a2", "a3", "a4", "a1"], events.Select(happened => $"{happened.AggregateId}{happened.Sequence}"));
        Assert.Equal(
            [new Deposited(5000), new Deposited(1), new Withdrawn(7), new Held("x", 7), events[4].Event, new Deposited(2)],
            events.Select(happened => happened.Event));
        Assert.Equal(["money", "large"], events[0].Tags);
        Assert.Equal(["money"], events[2].Tags);
        Assert.Empty(events[3].Tags);
        Assert.Equal([false, false, false, false, true, false], events.Select(happened => happened.IsLast));
        Assert.All(events, happened => Assert.Equal(new DateTimeOffset(2000, 1, 1, 0, 0, 3, TimeSpan.Zero), happened.At));
    }

    [Fact]
    public void Snapshot_has_several_aggregates_per_part_and_is_isolated_from_later_commands()
    {
        var shard = one.Shard<Account>(awake: 100);
        for (var i = 0; i < 1000; i++)
            shard.Run(new AggregateCommand($"{i}", new Deposit(i)));
        var digest = shard.Digest();
        var parts = new List<byte[]>();
        foreach (var part in shard.Copy.Declared.Take(
            part => shard.Copy.Codec.Encode(part, Akka.Smr.Values.Payloads.PayloadFormatVersion.Second)))
        {
            parts.Add(part);
            shard.Run(new AggregateCommand($"{parts.Count}", new Close()));
            shard.Run(new AggregateCommand("999", new Deposit(1)));
        }

        Assert.InRange(parts.Count, 10, 200);
        Assert.NotEqual(digest, shard.Digest());
        var restored = one.Shard<Account>();
        restored.Load(parts);
        Assert.Equal((1000, 0), restored.Machine.Count);
        Assert.Equal(digest, restored.Digest());
    }

    [Fact]
    public void Envelope_with_an_unhandled_message_is_rejected()
    {
        var handlers = one.Shard<Account>().Copy.Definition.Handlers;
        Assert.Equal(
            "System.String is not handled here.", handlers.Find(typeof(AggregateCommand))!.ValidationError(new AggregateCommand("a", "b")));
        Assert.EndsWith(
            "GetBalance is a query here.",
            handlers.Find(typeof(AggregateCommand))!.ValidationError(new AggregateCommand("a", new GetBalance())),
            StringComparison.Ordinal);
        Assert.EndsWith(
            "Deposit is a command here.",
            handlers.Find(typeof(AggregateQuery))!.ValidationError(new AggregateQuery("a", new Deposit(1))),
            StringComparison.Ordinal);
        Assert.Null(handlers.Find(typeof(AggregateQuery))!.ValidationError(new AggregateQuery("a", new GetBalance())));
        Assert.Contains(handlers.Describe(), handled =>
            handled.TypeName.StartsWith(typeof(GetBalance).FullName!, StringComparison.Ordinal) && handled.IsQuery);
    }

    [Fact]
    public void Actor_that_is_not_an_aggregate_is_refused() =>
        Assert.Contains(
            "derive it from Aggregate<TState>", Assert.Throws<InvalidOperationException>(() =>
                new InMemoryShard(one.System, Props.Create<Nothing>(), new ShardOptions())).Message, StringComparison.Ordinal);

    private sealed class Alarm : Aggregate<int>
    {
        public Alarm()
        {
            Command<Deposit>((_, c) =>
            {
                Timers.StartSingleTimer("ring", new Withdraw(c.Amount), TimeSpan.FromSeconds(c.Amount));
                return Reply(null);
            });
            Command<Withdraw>((_, _) => Reply("ring"));
        }
    }

    private sealed class Nothing : UntypedActor
    {
        protected override void OnReceive(object message) => Unhandled(message);
    }
}
