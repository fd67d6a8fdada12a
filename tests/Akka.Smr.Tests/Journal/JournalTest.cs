using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Tests.Support;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>
/// Base class for tests that drive the journal in place of a replica. A test fails if an unexpected error is logged. Local messages are not
/// serialized here: the journal actors' messages never leave the process, and Akka.NET's journals do not support the setting (they lose the
/// failures that they send to themselves, and one of them crashes). Events still go through their serializer.
/// </summary>
public abstract class JournalTest : ActorSystemTest
{
    private const string Defaults = """
        akka.loglevel = WARNING
        akka.actor {
          serializers.smr = "Akka.Smr.Serialization.SmrSerializer, Akka.Smr"
          serialization-bindings {
            "Akka.Smr.Protocol.ISmrMessage, Akka.Smr" = smr
            "Akka.Smr.Raft.Messages.Envelope, Akka.Smr.Raft" = smr
          }
        }
        akka.persistence {
          journal.plugin = akka.persistence.journal.faulty
          snapshot-store.plugin = akka.persistence.snapshot-store.faulty
        }
        """;

    private protected static readonly GroupId Group = new(new Guid("11111111-2222-3333-4444-555555555555"), 1);

    private readonly TestProbe _errors;
    private readonly Dictionary<IActorRef, IActorRef> _recorders = [];
    private int _incarnations;

    protected JournalTest(string config = "")
        : base(ConfigurationFactory.ParseString(config)
            .WithFallback(ConfigurationFactory.ParseString(Defaults))
            .WithFallback(ConfigurationFactory.ParseString(FaultyJournal.Config))
            .WithFallback(ConfigurationFactory.ParseString(FaultySnapshotStore.Config)))
    {
        _errors = CreateTestProbe();
        Sys.EventStream.Subscribe(_errors.Ref, typeof(Error));
    }

    private protected GroupSettings Settings { get; set; } = new() { Name = "bank", NodeName = "n1" };

    private protected static HardState Hard(long term) => new(new Term(term), Identity.None);

    private protected static Entry EntryAt(long index, long term = 1, int bytes = 8) =>
        new(new EntryId(new LogIndex(index), new Term(term)), EntryKind.Command, index, 0, new byte[bytes]);

    private protected static Entry[] Entries(long from, long to) =>
        [.. Enumerable.Range((int)from, (int)(to - from + 1)).Select(i => EntryAt(i))];

    private protected static SnapshotMeta Snapshot(long index) =>
        SnapshotMeta.Founding(Group, Raft.Membership.Configuration.Create([])) with
        {
            Id = new EntryId(new LogIndex(index), new Term(index == 0 ? 0 : 1)),
        };

    private protected static StorageRecord Record(long number, params Entry[] entries) => new(number, null, null, null, entries);

    /// <summary>The first record of a bootstrapped group.</summary>
    private protected static StorageRecord First() => new(1, Hard(1), Snapshot(0), null, default);

    /// <summary>Starts a new incarnation of the journal, under a parent that forwards its messages to the test.</summary>
    private protected IActorRef StartJournal()
    {
        var incarnation = ++_incarnations;
        var settings = Settings;
        var parent = Sys.ActorOf(Props.Create(() => new Parent(TestActor, settings)), $"replica-{incarnation}");
        var asker = CreateTestProbe();
        parent.Tell(Parent.GetJournal, asker.Ref);
        return asker.ExpectMsg<IActorRef>();
    }

    private protected (IActorRef Journal, JournalRecovered Recovered) StartAndRecover()
    {
        var journal = StartJournal();
        var recovered = ExpectMsg<JournalRecovered>();
        _recorders.Add(journal, recovered.RecordsActor);
        return (journal, recovered);
    }

    /// <summary>Sends a write or trim request to the same actor as a replica would.</summary>
    private protected void Tell(IActorRef journal, ILocalMessage order) => _recorders[journal].Tell(order);

    private protected void Write(IActorRef journal, StorageRecord record)
    {
        Tell(journal, new WriteRecord(Group, record));
        Assert.Equal(record.Number, ExpectMsg<RecordWritten>().Number);
    }

    /// <summary>Waits until all messages sent so far have reached the writing actor.</summary>
    private protected void AwaitArrival(IActorRef journal)
    {
        var probe = CreateTestProbe();
        _recorders[journal].Tell(new Identify("records"), probe.Ref);
        Assert.NotNull(probe.ExpectMsg<ActorIdentity>().Subject);
    }

    private protected void StopJournal(IActorRef journal)
    {
        Watch(journal);
        Sys.Stop(journal);
        ExpectTerminated(journal);
    }

    /// <summary>Expects the journal to stop by itself.</summary>
    private protected void ExpectStopped(IActorRef journal)
    {
        Watch(journal);
        ExpectTerminated(journal);
    }

    private protected void InjectFaults(JournalFaults faults) =>
        InjectFaults(Persistence.Persistence.Instance.Apply(Sys).JournalFor(FaultyJournal.PluginId), faults);

    private protected void InjectFaults(StoreFaults faults) =>
        InjectFaults(Persistence.Persistence.Instance.Apply(Sys).SnapshotStoreFor(FaultySnapshotStore.PluginId), faults);

    private protected TestProbe Observe()
    {
        var probe = CreateTestProbe();
        var journal = Persistence.Persistence.Instance.Apply(Sys).JournalFor(FaultyJournal.PluginId);
        journal.Tell(new ObserveJournal(probe.Ref), probe.Ref);
        probe.ExpectMsg<ObserveJournal>();
        return probe;
    }

    /// <summary>Returns true if the test expects this error to be logged.</summary>
    protected virtual bool IsExpected(Error error) => false;

    protected override void AfterAll()
    {
        Error? unexpected = null;
        while (unexpected is null && _errors.HasMessages)
        {
            if (_errors.ReceiveOne(TimeSpan.Zero) is Error error && !IsExpected(error))
                unexpected = error;
        }

        base.AfterAll();
        Assert.True(unexpected is null, $"An error was logged that no test expected: {unexpected}");
    }

    private void InjectFaults(IActorRef plugin, object order)
    {
        var probe = CreateTestProbe();
        plugin.Tell(order, probe.Ref);
        probe.ExpectMsg(order);
    }

    private sealed class Parent(IActorRef test, GroupSettings settings) : UntypedActor
    {
        public const string GetJournal = "who is it?";

        private IActorRef _journal = ActorRefs.Nobody;

        protected override void PreStart() => _journal = Context.ActorOf(JournalActor.Props(settings), "journal");

        protected override void OnReceive(object message)
        {
            if (message is GetJournal)
                Sender.Tell(_journal);
            else
                test.Forward(message);
        }
    }
}
