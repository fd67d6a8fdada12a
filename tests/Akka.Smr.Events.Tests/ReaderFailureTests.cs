using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Smr.StateMachines;
using Akka.Streams;
using Akka.Streams.Dsl;
using Akka.Streams.Supervision;
using Xunit;

namespace Akka.Smr.Events.Tests;

/// <summary>Readers of a single-member group with trimmed events, unreadable events and invalid positions.</summary>
[Trait("Category", "Slow")]
public sealed class ReaderFailureTests : IAsyncLifetime
{
    private const string Group = "notes";

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMinutes(1);
    private static readonly EventStreamOptions Strict = new() { FailIfTrimmed = true };

    private readonly ActorSystem _system = ActorSystem.Create("notes", ConfigurationFactory.ParseString("""
        akka {
          loglevel = WARNING
          persistence.journal.plugin = "akka.persistence.journal.inmem"
          persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
          smr.group { allow-volatile-journal = on, request-timeout = 30 s, feed.max-bytes = 64 KiB }
        }
        """).WithFallback(SmrDefaults.Config));

    private Smr Smr => Smr.Get(_system);

    private SmrClient Client => Smr.Client(Group);

    public Task InitializeAsync() => Task.FromResult(Smr.Start(Group, Props.Create<Notebook>()));

    public Task DisposeAsync() => _system.Terminate();

    [Fact]
    [Hazard(86)]
    public async Task A_reader_from_the_beginning_of_a_trimmed_feed_is_warned_or_fails_on_request()
    {
        await WriteAndTrim();
        var warning = WarningListener.Expect(_system, "the events before 4 are no longer retained");

        Assert.Equal([4], (await Read(Smr.Events(Group).Take(1))).Offsets);
        await warning;
        Assert.Equal(4, Assert.IsType<SmrEventsGoneException>((await Read(Smr.Events(Group, null, Strict).Take(1))).Failure).FirstLeft);
    }

    [Fact]
    [Hazard(86)]
    public async Task Only_a_new_subscription_to_a_trimmed_feed_is_warned_or_fails_on_request()
    {
        await WriteAndTrim();
        Assert.IsType<SmrEventsGoneException>((await Read(Smr.EventsFor(Group, "mailer", Strict).Take(1))).Failure);

        var warning = WarningListener.Expect(_system, "the events before 4 are no longer retained");
        Assert.Equal([4], (await Read(Smr.EventsFor(Group, "mailer").Take(1))).Offsets);
        await warning;
        Assert.Equal([4], (await Read(Smr.EventsFor(Group, "mailer", Strict).Take(1))).Offsets);
    }

    [Fact]
    [Hazard(86)]
    public async Task A_new_subscription_through_the_client_is_warned_of_a_trimmed_feed()
    {
        await WriteAndTrim();
        var warning = WarningListener.Expect(_system, "the events before 4 are no longer retained");

        Assert.Equal(3, (await Client.Subscribe("mailer")).Value);

        await warning;
    }

    [Fact]
    [Hazard(86)]
    public async Task A_position_beyond_the_end_fails_and_the_last_position_does_not()
    {
        await Write(Note.Small, Note.Small, Note.Small);

        var invalid = await Assert.ThrowsAsync<SmrInvalidPositionException>(() => Client.ReadEvents(4));
        Assert.Equal((Group, 4), (invalid.Group, invalid.Position));
        Assert.Contains("the feed ends at 3", invalid.Message, StringComparison.Ordinal);
        Assert.IsType<SmrInvalidPositionException>((await Read(Smr.Events(Group, Offset.Sequence(8)))).Failure);
        Assert.Empty(await Client.ReadEvents(3));
    }

    [Fact]
    [Hazard(86)]
    public async Task A_position_with_a_timestamp_fails_unless_the_feed_has_that_event()
    {
        await Write(Note.Small, Note.Small, Note.Small);
        var timestamp = (await Client.ReadEvents(1))[0].PublishedAt.UtcTicks;

        Assert.Equal([3], (await Resume(2, timestamp)).Offsets);
        foreach (var offset in new[] { 2, 4, 9 })
            Assert.Equal(offset, Assert.IsType<SmrInvalidPositionException>((await Resume(offset, timestamp + 1)).Failure).Position);

        Task<(List<long> Offsets, Exception? Failure)> Resume(long offset, long stored) =>
            Read(Smr.Events(Group, Offset.Sequence(offset), new EventStreamOptions(), stored).Take(1));
    }

    [Fact]
    public async Task An_unreadable_event_fails_after_the_earlier_events_and_can_be_skipped()
    {
        var broken = Note.Small;
        await Write(Note.Small, Note.Small, broken, Note.Small);
        broken.MakeUnreadable();

        Assert.Equal([1, 2], (await Client.ReadEvents(0)).Select(read => read.Sequence));
        var unreadable = await Assert.ThrowsAsync<SmrUnreadableEventException>(() => Client.ReadEvents(2));
        Assert.Equal((Group, 3), (unreadable.Group, unreadable.Sequence));
        Assert.StartsWith(typeof(Note).FullName, unreadable.EventType, StringComparison.Ordinal);

        var resuming = ActorAttributes.CreateSupervisionStrategy(Deciders.ResumingDecider);
        foreach (var stream in new[] { Smr.Events(Group), Smr.EventsFor(Group, "mailer"), Smr.Events(Group).WithAttributes(resuming) })
        {
            var (offsets, failure) = await Read(stream);
            Assert.Equal([1, 2], offsets);
            Assert.Equal(3, Assert.IsType<SmrUnreadableEventException>(failure).Sequence);
        }

        var warning = WarningListener.Expect(_system, "skips the unreadable event 3");
        var skipping = new EventStreamOptions { SkipUnreadable = failure => failure.Sequence == 3 };
        Assert.Equal([1, 2, 4], (await Read(Smr.Events(Group, null, skipping).Take(3))).Offsets);
        await warning;
    }

    private async Task Write(params Note[] notes)
    {
        foreach (var note in notes)
            Assert.True((await Client.Execute<bool>(note)).IsDone);
    }

    /// <summary>Leaves a feed of which only event 4 is retained.</summary>
    private async Task WriteAndTrim()
    {
        await Write(Note.Large, Note.Large, Note.Large, Note.Large);
        using var timeout = new CancellationTokenSource(ReadTimeout);
        while (await Record.ExceptionAsync(() => Client.ReadEvents(0)) is not SmrEventsGoneException)
            timeout.Token.ThrowIfCancellationRequested();
    }

    private async Task<(List<long> Offsets, Exception? Failure)> Read(Source<EventEnvelope, NotUsed> events)
    {
        var offsets = new List<long>();
        var reading = events.RunForeach(read => offsets.Add(read.SequenceNr), _system.Materializer());
        return (offsets, await Record.ExceptionAsync(() => reading.WaitAsync(ReadTimeout)));
    }

    private sealed class Notebook : StateMachineActor
    {
        public Notebook()
        {
            Command<Note>(note =>
            {
                Publish(note);
                return true;
            });
            Snapshot(static () => 0, static _ => { });
        }
    }
}
