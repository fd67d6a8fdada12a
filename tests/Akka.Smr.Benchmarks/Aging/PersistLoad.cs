using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Persistence;

namespace Akka.Smr.Benchmarks.Aging;

/// <summary>Persists events in turn. After every 100 events, an actor replaces its snapshot and deletes 50 events.</summary>
internal sealed class PersistLoad : AgingLoad
{
    private const string Name = "journal";
    private const int Ids = 2_000;

    private readonly Lazy<IActorRef>[] _writers;

    public PersistLoad(IServiceProvider host)
        : base(host, Name) =>
        _writers = [.. Enumerable.Range(0, Ids).Select(id => new Lazy<IActorRef>(() => Actors.ActorOf(Props.Create<EventWriter>(id))))];

    public override Task Operate(int number, bool hasKey) => _writers[number % Ids].Value.Ask<bool>(new byte[100], Patience);

    private sealed class EventWriter : ReceivePersistentActor
    {
        private const int SnapshotInterval = 100;

        public EventWriter(int id)
        {
            var plugins = JournalPluginIds.Of(Name);
            (PersistenceId, JournalPluginId, SnapshotPluginId) = ($"writer-{id}", plugins.Journal, plugins.SnapshotStore);
            RecoverAny(static _ => { });
            Command<byte[]>(bytes => Persist(bytes, _ =>
            {
                if ((LastSequenceNr + id) % SnapshotInterval == 0)
                    SaveSnapshot(bytes);
                Sender.Tell(true);
            }));
            Command<SaveSnapshotSuccess>(saved =>
            {
                DeleteSnapshots(new SnapshotSelectionCriteria(saved.Metadata.SequenceNr - 1));
                DeleteMessages(saved.Metadata.SequenceNr / 2);
            });
            Command<DeleteSnapshotsSuccess>(static _ => { });
            Command<DeleteMessagesSuccess>(static _ => { });
        }

        public override string PersistenceId { get; }
    }
}
