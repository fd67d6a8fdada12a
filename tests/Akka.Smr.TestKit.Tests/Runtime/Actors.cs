using Akka.Actor;
using Akka.Persistence;

namespace Akka.Smr.TestKit.Tests.Runtime;

/// <summary>Sends every message back to its sender.</summary>
internal sealed class Echo : UntypedActor
{
    protected override void OnReceive(object message) => Sender.Tell(message);
}

/// <summary>Adds every message that it receives to a list.</summary>
internal sealed class Collector(List<object> received) : UntypedActor
{
    protected override void OnReceive(object message) => received.Add(message);
}

/// <summary>
/// Persists the numbers that it receives and acknowledges each once it is stored. Replies to "all" with the stored numbers.
/// </summary>
internal sealed class Ledger(string persistenceId, bool batches = false) : UntypedPersistentActor
{
    private readonly List<long> _stored = [];

    public override string PersistenceId => persistenceId;

    protected override void OnCommand(object message)
    {
        if (message is "all") Sender.Tell(_stored.ToArray());
        else if (message is "forget") DeleteMessages(LastSequenceNr);
        else if (message is "snapshot") SaveSnapshot(_stored.ToArray());
        else if (message is ISnapshotResponse or DeleteMessagesSuccess or DeleteMessagesFailure) Context.Parent.Tell(message);
        else if (batches) PersistAsync((long)message, Stored);
        else Persist((long)message, Stored);
    }

    protected override void OnRecover(object message)
    {
        if (message is long number) _stored.Add(number);
        else if (message is SnapshotOffer { Snapshot: long[] numbers }) _stored.AddRange(numbers);
    }

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        base.OnPersistRejected(cause, @event, sequenceNr);
        Sender.Tell(new Status.Failure(cause));
    }

    private void Stored(long number)
    {
        _stored.Add(number);
        Sender.Tell(number);
    }
}
