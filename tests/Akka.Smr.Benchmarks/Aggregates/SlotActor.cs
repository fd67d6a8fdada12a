using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Benchmarks.Machine;

namespace Akka.Smr.Benchmarks.Aggregates;

/// <summary>The conventional equivalent of <see cref="Slot"/>: a persistent actor in Cluster.Sharding.</summary>
internal sealed class SlotActor(string id) : UntypedPersistentActor
{
    public override string PersistenceId => $"slot-{id}";

    protected override void OnCommand(object message)
    {
        if (message is Write write)
            Persist(write, written => Sender.Tell(written.Slot));
        else
            Unhandled(message);
    }

    protected override void OnRecover(object message)
    {
        // The actor has no state, because only writes are measured.
    }
}
