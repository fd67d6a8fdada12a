using Akka.Actor;
using Akka.Persistence;

namespace Akka.Smr.Tests.Support;

/// <summary>An application's own persistent actor. It persists every message and notifies a reader before and after the write.</summary>
internal sealed class Diary(string id, IActorRef reader) : UntypedPersistentActor
{
    /// <summary>Sent when recovery has completed.</summary>
    public const string IsOpen = "open";

    /// <summary>Sent when a write has been passed to the journal.</summary>
    public const string IsWriting = "writing";

    public override string PersistenceId => id;

    protected override void OnRecover(object message)
    {
        if (message is RecoveryCompleted)
            reader.Tell(IsOpen);
    }

    protected override void OnCommand(object message)
    {
        Persist(message, reader.Tell);
        reader.Tell(IsWriting);
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) => reader.Tell(cause.Message);
}
