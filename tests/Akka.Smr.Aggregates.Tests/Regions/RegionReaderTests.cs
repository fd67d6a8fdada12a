using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Events;
using Akka.Smr.Events.Tests;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Readers of a region of two shards with trimmed events, unreadable events and invalid positions.</summary>
[Trait("Category", "Slow")]
public sealed class RegionReaderTests : IAsyncLifetime
{
    private const string Region = "notes";

    private static readonly EventStreamOptions Defaults = new();

    private readonly ActorSystem _system = ActorSystem.Create("notes", ConfigurationFactory.ParseString("""
        akka {
          loglevel = WARNING
          persistence.journal.plugin = akka.persistence.journal.inmem
          persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem
          smr.group { allow-volatile-journal = on, request-timeout = 30 s }
          smr.region { shards = 2, group.feed.max-bytes = 64 KiB }
        }
        """).WithFallback(SmrDefaults.Config));

    private readonly IActorRef _notes;

    public RegionReaderTests() => _notes = Smr.StartAggregates(Region, Props.Create<Notebook>());

    private Smr Smr => Smr.Get(_system);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _system.Terminate();

    [Fact]
    [Hazard(86)]
    public async Task A_trimmed_shard_warns_a_new_reader_and_fails_a_resumed_reader_that_has_no_position_in_it()
    {
        await Write(shard: 1, Note.Small);
        await Write(shard: 2, Note.Large, Note.Large, Note.Large, Note.Large);
        using var timeout = new CancellationTokenSource(RegionNodes.DefaultTimeout);
        while (await Record.ExceptionAsync(() => Smr.Client($"{Region}.2").ReadEvents(0)) is not SmrEventsGoneException)
            timeout.Token.ThrowIfCancellationRequested();

        var warning = WarningListener.Expect(_system, "notes.2: a reader starts from the beginning");
        var (events, _) = await Read(Smr.AggregateEvents(Region, new Dictionary<int, long>()).Take(2));
        await warning;
        Assert.Equal([(1, 1L), (2, 4L)], events.Select(read => (read.Shard, read.Offset)).Order());
        Assert.Equal(events[1], Assert.Single((await Read(Smr.AggregateEvents(Region, events[0].Places).Take(1))).Events));

        var resumed = Smr.AggregateEvents(Region, new Dictionary<int, long> { [1] = 1 }).Take(1);
        var strict = Smr.AggregateEvents(Region, null, new EventStreamOptions { FailIfTrimmed = true }).Take(2);
        Assert.IsType<SmrEventsGoneException>((await Read(resumed)).Failure);
        Assert.IsType<SmrEventsGoneException>((await Read(strict)).Failure);
    }

    [Fact]
    [Hazard(86)]
    public async Task Positions_that_the_region_has_not_issued_fail()
    {
        await Write(shard: 1, Note.Small, Note.Small);
        var first = (await Read(Smr.AggregateEvents(Region).Take(1))).Events[0];
        var foreign = first.PlaceTimestamps.ToDictionary(pair => pair.Key, pair => pair.Value + 1);

        Assert.Equal(2, (await Read(Smr.AggregateEvents(Region, first.Places, Defaults, first.PlaceTimestamps).Take(1))).Events[0].Offset);
        Assert.Equal(("notes.1", 1), await Refusal(Smr.AggregateEvents(Region, first.Places, Defaults, foreign)));
        Assert.Equal(("notes.1", 8), await Refusal(Smr.AggregateEvents(Region, new Dictionary<int, long> { [1] = 8 })));
        Assert.Equal(("notes.7", 3), await Refusal(Smr.AggregateEvents(Region, new Dictionary<int, long> { [7] = 3 })));

        async Task<(string, long)> Refusal(Source<RegionEvent, NotUsed> events)
        {
            var invalid = Assert.IsType<SmrInvalidPositionException>((await Read(events.Take(1))).Failure);
            return (invalid.Group, invalid.Position);
        }
    }

    [Fact]
    public async Task An_unreadable_event_fails_after_the_earlier_events_and_can_be_skipped()
    {
        Note[] notes = [.. Enumerable.Range(0, 40).Select(_ => Note.Small)];
        await Write(shard: 1, notes);
        notes[36].MakeUnreadable();

        var (events, failure) = await Read(Smr.AggregateEvents(Region));
        var unreadable = Assert.IsType<SmrUnreadableEventException>(failure);
        Assert.Equal((36, "notes.1", 37), (events.Count, unreadable.Group, unreadable.Sequence));
        Assert.StartsWith(typeof(Note).FullName, unreadable.EventType, StringComparison.Ordinal);

        var skipping = new EventStreamOptions { SkipUnreadable = _ => true };
        var rest = await Read(Smr.AggregateEvents(Region, events[^1].Places, skipping).Take(3));
        Assert.Equal([38, 39, 40], rest.Events.Select(read => read.Offset));
    }

    [Fact]
    public async Task Abandoned_shard_fails_a_reader_that_has_seen_its_events_and_blocks_no_other()
    {
        await Write(shard: 2, Note.Small);
        var (region, coordinator) = (Smr.Region(Region), Smr.Client($"{Region}.0"));
        using var timeout = new CancellationTokenSource(RegionNodes.DefaultTimeout);
        while (!(await region.Merge(2, into: 1)).IsDone)
            timeout.Token.ThrowIfCancellationRequested();
        while ((await region.Plan()).Value!.Slices.Contains(2))
            timeout.Token.ThrowIfCancellationRequested();
        await Write(shard: 2, Note.Small);
        var seen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = Smr.AggregateEvents(Region).RunForeach(_ => seen.TrySetResult(), _system.Materializer());
        await seen.Task.WaitAsync(timeout.Token);

        await coordinator.Execute<RecoveryState>(new BeginRecovery());
        await coordinator.Execute<bool>(new RecordFindings([], []) { AbandonedShards = [2] });
        await coordinator.Execute<RecoveryState>(new FinishRecovery([.. Enumerable.Repeat(1, Slices.Count)], 0));

        await Assert.ThrowsAsync<SmrInvalidPositionException>(() => running.WaitAsync(timeout.Token));
        var read = Assert.Single((await Read(Smr.AggregateEvents(Region).Take(1))).Events);
        Assert.Equal((1, 2), (read.Shard, read.Happened.Follows.Single().Shard));
    }

    private async Task Write(int shard, params Note[] notes)
    {
        var id = Enumerable.Range(0, 100).Select(number => $"id-{number}").First(id => Slices.InitialShardOf(Slices.Of(id), 2) == shard);
        foreach (var note in notes)
            await _notes.Ask<bool>(new ShardingEnvelope(id, note), RegionNodes.DefaultTimeout);
    }

    private async Task<(List<RegionEvent> Events, Exception? Failure)> Read(Source<RegionEvent, NotUsed> stream)
    {
        var events = new List<RegionEvent>();
        var reading = stream.RunForeach(events.Add, _system.Materializer());
        return (events, await Record.ExceptionAsync(() => reading.WaitAsync(RegionNodes.DefaultTimeout)));
    }

    private sealed class Notebook : Aggregate<int>
    {
        public Notebook()
        {
            Command<Note>((_, note) => Persist(note).Reply(true));
            Event<Note>((count, _) => count + 1);
        }
    }
}
