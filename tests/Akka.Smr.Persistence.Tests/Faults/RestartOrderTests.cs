using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Persistence.Tests.Support;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Faults;

/// <summary>Tests requests that overlap because an actor has restarted or moved while earlier ones were in flight.</summary>
[Trait("Category", "Slow")]
public sealed class RestartOrderTests
{
    [Fact]
    [Hazard(112)]
    public void Deferred_handler_does_not_overtake_a_write_after_a_restart() => JournalWorld.Run(journal =>
    {
        var handled = Play(journal, static () => { }, "first", "crash", "second", "defer");
        journal.Until(() => handled.Count == 2);
        Assert.Equal(["stored second", "deferred defer"], handled);
    });

    [Fact]
    [Hazard(112)]
    public void Write_after_a_failed_one_is_not_stored() => JournalWorld.Run(
        journal =>
        {
            var hasRecovered = false;
            var handled = Play(journal, () => hasRecovered = true, "first", "crash", "second", "third");
            journal.Until(() => hasRecovered);
            Array.ForEach(JournalWorld.Members, name => journal.World[name].Kill());
            journal.Until(() => handled.Contains("failed second"));
            Array.ForEach(JournalWorld.Members, journal.Restart);
            journal.World.RunFor(TimeSpan.FromSeconds(25));
            Assert.Equal(["first"], journal.Start("p1", "a").Events);
        });

    [Fact]
    [Hazard(113)]
    public void Queued_requests_of_an_earlier_incarnation_do_not_remove_its_successors_snapshot() => JournalForks.Run((journal, _) =>
    {
        var earlier = journal.Start("p1", "a");
        journal.Await(earlier.SaveSnapshot("first"));
        var successor = journal.Start("p2", "a");
        journal.Await(earlier.SaveSnapshot("before the successor's"));
        journal.Await(successor.SaveSnapshot("successor"));

        Assert.Throws<WriterFencedException>(() => journal.Await(earlier.SaveSnapshot("late")));
        Assert.Throws<WriterFencedException>(() => journal.Await(earlier.DeleteSnapshots()));
        Assert.Equal("successor", journal.Start("p1", "a").Snapshot);
        journal.Await(successor.SaveSnapshot("again"));
        Assert.Equal("again", journal.Start("p1", "a").Snapshot);
    });

    [Fact]
    [Hazard(113)]
    public void Successor_that_recovered_at_the_same_log_index_keeps_its_snapshot() => JournalForks.Run((journal, _) =>
    {
        var (earlier, successor) = (journal.Start("p1", "a"), journal.Start("p2", "a"));
        journal.Await(earlier.SaveSnapshot("first"));
        journal.Await(successor.SaveSnapshot("successor"));
        Assert.Throws<WriterFencedException>(() => journal.Await(earlier.SaveSnapshot("late")));
    });

    /// <summary>Sends commands to a new actor. Returns the list of the handlers that its last incarnation runs.</summary>
    private static List<string> Play(JournalWorld journal, Action onRecoveredAgain, params string[] commands)
    {
        var handled = new List<string>();
        var actor = journal.World["p1"].System.ActorOf(Props.Create<Recorder>(handled, onRecoveredAgain));
        journal.Start("p1", "other");
        journal.World.RunFor(TimeSpan.FromSeconds(1));
        Array.ForEach(commands, command => actor.Tell(command, ActorRefs.NoSender));
        return handled;
    }

    private sealed class Recorder(List<string> handled, Action onRecoveredAgain) : UntypedPersistentActor
    {
        public override string PersistenceId => "a";

        protected override void OnRecover(object message)
        {
            if (message is RecoveryCompleted && LastSequenceNr > 0)
                onRecoveredAgain();
        }

        protected override void OnCommand(object message)
        {
            if (message is "crash")
                throw new InvalidOperationException("The actor crashes on purpose.");
            if (message is "defer")
                DeferAsync(message, value => handled.Add($"deferred {value}"));
            else
                PersistAsync(message, value => handled.Add($"stored {value}"));
        }

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) => handled.Add($"failed {@event}");
    }
}
