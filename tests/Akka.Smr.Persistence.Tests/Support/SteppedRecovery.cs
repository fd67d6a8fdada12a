using Akka.Actor;
using Akka.Persistence;

namespace Akka.Smr.Persistence.Tests.Support;

/// <summary>Sends the two requests of a persistent actor's recovery, so that a test can act between them.</summary>
internal sealed class SteppedRecovery
{
    private readonly List<object> _received = [];
    private readonly JournalWorld _journal;
    private readonly PersistenceExtension _plugins;
    private readonly string _id;
    private long _snapshot;

    public SteppedRecovery(JournalWorld journal, string node, string id)
    {
        var system = journal.World[node].System;
        (_journal, _id, _plugins) = (journal, id, Akka.Persistence.Persistence.Instance.Apply(system));
        Actor = system.ActorOf(Props.Create<Collector>(_received));
    }

    public IActorRef Actor { get; }

    /// <summary>The messages that the actor has received.</summary>
    public IReadOnlyList<object> Received => _received;

    public void LoadSnapshot()
    {
        _plugins.SnapshotStoreFor("").Tell(new LoadSnapshot(_id, SnapshotSelectionCriteria.Latest, long.MaxValue), Actor);
        _journal.Until(() => _received.Count > 0);
        _snapshot = ((LoadSnapshotResult)_received[0]).Snapshot?.Metadata.SequenceNr ?? 0;
    }

    /// <summary>Continues as if another store had offered a snapshot.</summary>
    public void AssumeSnapshot(long sequenceNr) => _snapshot = sequenceNr;

    public void StartReplay() =>
        _plugins.JournalFor("").Tell(new ReplayMessages(_snapshot + 1, long.MaxValue, long.MaxValue, _id, Actor), Actor);

    /// <summary>Replays the events after the snapshot. Returns the failure, or null if the recovery has succeeded.</summary>
    public Exception? Replay()
    {
        StartReplay();
        _journal.Until(() => _received is [.., RecoverySuccess or ReplayMessagesFailure]);
        return (_received[^1] as ReplayMessagesFailure)?.Cause;
    }

    private sealed class Collector(List<object> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.Add(message);
    }
}
