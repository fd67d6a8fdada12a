using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Imports events into an aggregate whose event handlers start timers and effects.</summary>
[Collection(nameof(OneSystem))]
public sealed class EventImportTests(OneSystem one)
{
    private static readonly ImportEvents Past = new(0, [new ImportedEvent(new Counted(1), 1)]) { IsComplete = true };

    [Fact]
    public void Imported_events_start_no_timers_or_effects_but_new_events_do()
    {
        var shard = one.Shard<Eager>();

        Assert.Equal(1L, shard.Run(new AggregateCommand("a", Past)).Reply);
        Assert.False(shard.Agenda.HasPendingWork);

        Assert.Equal(3, shard.Run(new AggregateCommand("a", new Count(2))).Reply);
        Assert.Equal((1, 1), (shard.Agenda.Timers.Count, shard.Agenda.Effects.Count));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Refused_timer_changes_nothing_and_a_late_snapshot_replaces_only_the_state(bool decides)
    {
        var shard = new InMemoryShard(one.System, Props.Create<Eager>(), new ShardOptions { MaxActive = 0 }) { Decides = decides };
        var three = new ImportEvents(0, [.. Enumerable.Repeat(Past.Events[0], 3)]);
        var late = new ImportEvents(2, Past.Events) { Snapshot = new CountV1(50), SnapshotId = 7 };

        Assert.Contains("\"again\"", Run(three with { RefusesTimers = true }).WhyNot, StringComparison.Ordinal);
        Assert.Equal(3L, Run(three).Reply);
        Assert.Equal(~3L, Run(late with { Events = [] }).Reply);
        Assert.Equal(3L, Run(late).Reply);
        Assert.Equal(~3L, Run(new ImportEvents(3, []) { IsComplete = true, SnapshotId = 8 }).Reply);
        Assert.Equal(3L, Run(new ImportEvents(3, []) { IsComplete = true, SnapshotId = 7 }).Reply);

        Assert.Equal(53, Run(new Count(2)).Reply);
        Assert.Equal([(1L, 0L), (2, 0), (3, 0), (4, 0)], shard.TakeEvents().Select(static read => (read.Sequence, read.MissingBefore)));

        (object? Reply, string? WhyNot) Run(object message) => shard.Run(new AggregateCommand("a", message));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Timer_of_an_earlier_batch_prevents_completion_until_an_event_cancels_it(bool decides)
    {
        var shard = new InMemoryShard(one.System, Props.Create<Reminding>(), new ShardOptions { MaxActive = 0 }) { Decides = decides };
        var completion = new ImportEvents(1, []) { IsComplete = true, RefusesTimers = true };

        Assert.Equal(1L, Run(new ImportEvents(0, [new(new Due(true), 0)])).Reply);
        Assert.Contains("\"remind\"", Run(completion).WhyNot, StringComparison.Ordinal);
        Assert.Equal(2L, Run(new ImportEvents(1, [new(new Due(false), 0)])).Reply);
        Assert.Equal(2L, Run(completion with { After = 2 }).Reply);

        (object? Reply, string? WhyNot) Run(object message) => shard.Run(new AggregateCommand("a", message));
    }

    [Fact]
    public void Events_passed_to_Given_start_no_effects()
    {
        var test = AggregateTest.Of<Eager>(system: one.System).Given(new Counted(1));

        Assert.Equal(new CountV1(1), test.State<CountV1>());
        Assert.Empty(test.Calls);
    }

    [Fact]
    public void Import_logged_by_an_older_version_still_starts_effects_and_the_aggregate_survives()
    {
        var shard = one.Shard<Eager>(awake: 0);
        shard.Run(new AggregateCommand("a", Past with { StartsScheduledWork = true }));

        shard.Answer(call => new AggregateEffectResult(call.Id, new EffectGivenUp(call.Message, ""), call.CreatedAtIndex));

        Assert.Equal(3, shard.Run(new AggregateCommand("a", new Count(2))).Reply);
    }

    internal sealed class Eager : Aggregate<CountV1>
    {
        public Eager()
        {
            Command<Count>((_, c) => Persist(new Counted(c.By)).Reply(state => state.Sum));
            Command<EffectGivenUp>((_, _) => Reply(null));
            Event<Counted>((state, e) =>
            {
                Timers.Cancel("again");
                Timers.StartSingleTimer("again", new Count(1), TimeSpan.FromMinutes(1));
                Effects.Run(new GetCount());
                return new CountV1(state.Sum + e.By);
            });
        }
    }

    private sealed record Due(bool IsDue);

    private sealed class Reminding : Aggregate<Due>
    {
        public Reminding()
            : base(new Due(false))
        {
            Command<Count>((_, _) => Persist(new Due(false)));
            Event<Due>((_, due) =>
            {
                if (due.IsDue)
                    Timers.StartSingleTimer("remind", new Count(1), TimeSpan.FromDays(1));
                else
                    Timers.Cancel("remind");
                return due;
            });
        }
    }
}
