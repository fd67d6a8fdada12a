using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Contracts;

/// <summary>
/// Pins undocumented behavior of Akka.Persistence that the plugin relies on. These tests fail if a new version changes it.
/// </summary>
public class PersistenceTests() : ActorSystemTest($$"""
    akka.loglevel = WARNING
    akka.persistence.journal.plugin = "{{FaultyJournal.PluginId}}"
    akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
    {{FaultyJournal.Config}}
    """)
{
    private const string Id = "contract";

    /// <summary>This is why a record waits for the write in progress, and then includes everything that arrived in the meantime.</summary>
    [Fact]
    public void Events_persisted_while_handling_one_message_form_one_write()
    {
        var journal = Persistence.Persistence.Instance.Apply(Sys).JournalFor(FaultyJournal.PluginId);
        journal.Tell(new ObserveJournal(TestActor), TestActor);
        ExpectMsg<ObserveJournal>();

        Sys.ActorOf(Props.Create<Writer>()).Tell(3);

        Assert.Equal(3, ExpectMsg<JournalReached>(reached => reached.PersistenceId == Id && reached.SequenceNr > 0).SequenceNr);
    }

    /// <summary>
    /// This is why the pieces of a snapshot can be stored under their own sequence numbers, in any order, and loaded by number.
    /// </summary>
    [Fact]
    public void A_snapshot_with_an_older_number_is_stored_and_hides_no_newer_one()
    {
        var store = Persistence.Persistence.Instance.Apply(Sys).SnapshotStoreFor("");
        foreach (var number in new[] { 7, 3 })
        {
            store.Tell(new SaveSnapshot(new SnapshotMetadata(Id, number, DateTime.UnixEpoch), $"piece {number}"));
            ExpectMsg<SaveSnapshotSuccess>();
        }

        store.Tell(new LoadSnapshot(Id, SnapshotSelectionCriteria.Latest, long.MaxValue));
        Assert.Equal("piece 7", ExpectMsg<LoadSnapshotResult>().Snapshot?.Snapshot);
        store.Tell(new LoadSnapshot(Id, new SnapshotSelectionCriteria(3, DateTime.MaxValue, 3, DateTime.MinValue), long.MaxValue));
        Assert.Equal("piece 3", ExpectMsg<LoadSnapshotResult>().Snapshot?.Snapshot);
    }

    private sealed class Writer : UntypedPersistentActor
    {
        public override string PersistenceId => Id;

        protected override void OnCommand(object message)
        {
            for (var i = 0; i < (int)message; i++)
                PersistAsync($"event {i}", _ => { });
        }

        protected override void OnRecover(object message)
        {
        }
    }
}
