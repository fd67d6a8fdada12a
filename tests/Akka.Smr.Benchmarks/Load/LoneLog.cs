using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Benchmarks.Machine;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>The baseline for replication: one unreplicated persistent actor on this node.</summary>
internal sealed class LoneLog : UntypedPersistentActor
{
    private readonly bool _async;

    /// <param name="async">If true, uses PersistAsync so that commands share flushes.</param>
    /// <param name="journal">The journal plugin id, or empty for the default.</param>
    public LoneLog(bool async, string journal) => (_async, JournalPluginId) = (async, journal);

    public override string PersistenceId => _async ? "lone-async" : "lone";

    protected override void OnCommand(object message)
    {
        if (message is not Write write)
            Unhandled(message);
        else if (_async)
            PersistAsync(write, stored => Sender.Tell(stored.Slot));
        else
            Persist(write, stored => Sender.Tell(stored.Slot));
    }

    protected override void OnRecover(object message)
    {
        // The actor has no state, because only writes are measured.
    }
}
