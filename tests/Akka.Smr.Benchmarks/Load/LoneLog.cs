using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Benchmarks.Machine;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>The baseline for replication: one unreplicated persistent actor on this node.</summary>
internal sealed class LoneLog : UntypedPersistentActor
{
    /// <param name="journal">The journal plugin id, or empty for the default.</param>
    public LoneLog(string journal) => JournalPluginId = journal;

    public override string PersistenceId => "lone-async";

    protected override void OnCommand(object message)
    {
        if (message is Write write)
            PersistAsync(write, stored => Sender.Tell(stored.Slot));
        else
            Unhandled(message);
    }

    protected override void OnRecover(object message)
    {
        // The actor has no state, because only writes are measured.
    }
}
