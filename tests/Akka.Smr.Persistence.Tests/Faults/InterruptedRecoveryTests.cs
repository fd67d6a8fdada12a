using Akka.Persistence;
using Akka.Smr.Persistence.Tests.Support;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Faults;

/// <summary>Tests recoveries that overlap with the requests of other incarnations.</summary>
[Trait("Category", "Slow")]
public sealed class InterruptedRecoveryTests
{
    private const int Events = 400;
    private const string SmallPages = "akka.smr.persistence.page-events = 1";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Recovery_fails_if_events_are_deleted_between_its_snapshot_and_its_replay(bool hadSnapshot) => JournalWorld.Run(journal =>
    {
        var (writer, recovery) = (journal.Start("p1", "a"), new SteppedRecovery(journal, "p2", "a"));
        journal.Await(writer.Persist("1"));
        if (hadSnapshot)
            journal.Await(writer.SaveSnapshot("1"));
        journal.Await(writer.Persist("2"));
        recovery.LoadSnapshot();
        journal.Await(writer.SaveSnapshot("2"));
        journal.Await(writer.DeleteEvents(2));
        journal.Await(writer.Persist("3"));

        Assert.Contains("were deleted", Assert.IsType<InvalidOperationException>(recovery.Replay()).Message);
        Assert.Equal(["3"], journal.Start("p2", "a").Events);
    });

    [Fact]
    public void Recovery_fails_if_its_snapshot_is_deleted_together_with_later_events() => JournalWorld.Run(journal =>
    {
        var (writer, recovery) = (journal.Start("p1", "a"), new SteppedRecovery(journal, "p2", "a"));
        journal.Await(writer.Persist("1"));
        journal.Await(writer.SaveSnapshot("1"));
        journal.Await(writer.Persist("2"));
        recovery.LoadSnapshot();
        journal.Await(writer.DeleteSnapshots());
        journal.Await(writer.DeleteEvents(2));
        journal.Await(writer.Persist("3"));

        Assert.Contains("were deleted", Assert.IsType<InvalidOperationException>(recovery.Replay()).Message);
    });

    [Fact]
    public void Events_that_were_deleted_without_a_snapshot_do_not_fail_a_recovery() => JournalWorld.Run(journal =>
    {
        var writer = journal.Start("p1", "a");
        journal.Await(writer.Persist("1"));
        journal.Await(writer.SaveSnapshot("1"));
        journal.Await(writer.Persist("2", "3"));
        journal.Await(writer.DeleteEvents(2));
        Assert.Equal(["3"], journal.Start("p2", "a").Events);
    });

    [Fact]
    public void Long_replay_does_not_delay_another_incarnation() => JournalWorld.Run(
        journal =>
        {
            var (writer, recovery) = StartLongReplay(journal);
            journal.Await(writer.Persist("later"));
            Assert.DoesNotContain(recovery.Received, static message => message is RecoverySuccess);
        },
        SmallPages);

    [Fact]
    public void Replay_ends_when_its_actor_stops() => JournalWorld.Run(
        journal =>
        {
            var (_, recovery) = StartLongReplay(journal);
            using var queries = new QueryCounter();
            journal.World["p1"].System.Stop(recovery.Actor);
            journal.World.RunFor(TimeSpan.FromSeconds(5));
            Assert.InRange(queries.Count, 0, Events / 10);
        },
        SmallPages);

    private static (Incarnation Writer, SteppedRecovery Recovery) StartLongReplay(JournalWorld journal)
    {
        var (writer, recovery) = (journal.Start("p1", "a"), new SteppedRecovery(journal, "p1", "a"));
        journal.Await(writer.Persist([.. Enumerable.Repeat("event", Events)]));
        recovery.StartReplay();
        journal.Until(() => recovery.Received.Count > 0);
        return (writer, recovery);
    }
}
