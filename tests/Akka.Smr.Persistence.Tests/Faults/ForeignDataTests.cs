using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Serialization;
using Akka.Smr.Persistence.Tests.Support;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Faults;

/// <summary>Tests a journal with data from another kind of node, or with snapshots from another store.</summary>
[Trait("Category", "Slow")]
public sealed class ForeignDataTests
{
    [Fact]
    public void Event_from_a_node_with_remoting_is_read_on_a_node_without_it()
    {
        using var system = (ExtendedActorSystem)ActorSystem.Create("local", "akka.loglevel = OFF");
        var payload = new Payload { Serializer = 17, Manifest = "S", Data = ByteString.CopyFromUtf8("event") };

        Assert.Equal("event", Payloads.Read(system, payload));
    }

    [Fact]
    public void Recovery_from_a_snapshot_after_the_last_event_logs_a_warning() => JournalWorld.Run(journal =>
    {
        journal.Await(journal.Start("p1", "a").Persist("first", "second"));
        var (system, received) = (journal.World["p2"].System, new List<object>());
        var actor = system.ActorOf(Props.Create<Collector>(received));
        system.EventStream.Subscribe(actor, typeof(Warning));

        foreach (var snapshot in new[] { 2, 5 })
        {
            received.RemoveAll(static message => message is RecoverySuccess);
            Akka.Persistence.Persistence.Instance.Apply(system).JournalFor("")
                .Tell(new ReplayMessages(snapshot + 1, long.MaxValue, long.MaxValue, "a", actor), actor);
            journal.Until(() => received.Exists(static message => message is RecoverySuccess));
        }

        var warnings = received.OfType<Warning>().Select(static warning => $"{warning.Message}");
        Assert.Contains("snapshot 5", Assert.Single(warnings, static text => text.Contains("another store", StringComparison.Ordinal)));
    }, "akka.loglevel = WARNING");

    [Theory]
    [Hazard(99)]
    [InlineData(Fork.Restore)]
    [InlineData(Fork.Recovery)]
    [InlineData(Fork.Bootstrap)]
    public void Recovery_from_a_snapshot_of_lost_events_fails_unless_its_id_is_trusted(Fork fork) => JournalForks.Run(
        (journal, forks) =>
        {
            var actor = journal.Start("p1", "a");
            journal.Await(actor.Persist("kept"));
            Assert.Null(Recover("a", 1));
            forks.Lose(fork, () => journal.Await(actor.Persist("lost")));

            Assert.Contains("trusted-snapshots", Recover("a", 2)?.Message);
            Assert.Null(Recover("a", journal.Highest("a")));
            Assert.Null(Recover("imported-1", 5));
            Assert.Null(Recover("b", 5));
            Assert.NotNull(Recover("b2", 5));

            Exception? Recover(string id, long snapshot)
            {
                var recovery = new SteppedRecovery(journal, "p2", id);
                recovery.AssumeSnapshot(snapshot);
                return recovery.Replay();
            }
        },
        """akka.smr.persistence.trusted-snapshots = ["imported-*", b]""");

    [Theory]
    [InlineData(0, 2, true)]
    [InlineData(1, 2, true)]
    [InlineData(0, 0, false)]
    [InlineData(1, 1, false)]
    [InlineData(1, 0, true)]
    [InlineData(0, -1, true)]
    [InlineData(-1, -1, false)]
    public void Recovery_over_deleted_events_fails_unless_the_other_store_offers_the_same_snapshot(int loaded, int latest, bool fails) =>
        JournalWorld.Run(
            journal =>
            {
                var writer = journal.Start("p1", "a");
                journal.Await(writer.Persist("first", "second", "third"));
                journal.Await(writer.DeleteEvents(2));
                var received = new List<object>();

                journal.World["p2"].System.ActorOf(Props.Create<Reader>(received), "a");

                journal.Until(() => received is [.., RecoveryCompleted or Exception]);
                Assert.Equal(fails, received[^1] is Exception);
                Assert.Equal(fails && latest >= 0, $"{received[^1]}".Contains("were deleted", StringComparison.Ordinal));
            },
            $$"""
            scripted {
              class = "{{typeof(ScriptedStore).AssemblyQualifiedName}}"
              plugin-dispatcher = akka.actor.default-dispatcher
              numbers = [{{loaded}}, {{latest}}]
              snapshot-is-optional = {{(loaded < 0 ? "on" : "off")}}
            }
            """);

    /// <summary>A snapshot store that offers the next configured number for each request. Zero means none, and -1 a failure.</summary>
    private sealed class ScriptedStore(Akka.Configuration.Config section) : UntypedActor
    {
        private readonly Queue<int> _numbers = new(section.GetIntList("numbers"));

        protected override void OnReceive(object message)
        {
            var metadata = new SnapshotMetadata("a", _numbers.Dequeue(), DateTime.UnixEpoch);
            Sender.Tell(metadata.SequenceNr < 0
                ? new LoadSnapshotFailed(new IOException("The store is down."))
                : new LoadSnapshotResult(metadata.SequenceNr == 0 ? null : new SelectedSnapshot(metadata, "state"), long.MaxValue));
        }
    }

    private sealed class Reader : UntypedPersistentActor
    {
        private readonly List<object> _received;

        public Reader(List<object> received) => (_received, SnapshotPluginId) = (received, "scripted");

        public override string PersistenceId => Context.Self.Path.Name;

        protected override void OnRecover(object message) => _received.Add(message);

        protected override void OnCommand(object message) => Unhandled(message);

        protected override void OnRecoveryFailure(Exception reason, object? message = null) => _received.Add(reason);
    }

    private sealed class Collector(List<object> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.Add(message);
    }
}
