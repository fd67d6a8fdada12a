using Akka.Actor;
using Akka.Persistence;

namespace Akka.Smr.Byzantine.Storage;

/// <summary>To the owner of a <see cref="RecordStream"/>: run this in your actor. It throws if the storage has failed.</summary>
internal sealed record Continuation(Action Run) : INoSerializationVerificationNeeded, Event.IDeadLetterSuppression;

/// <summary>Sends requests to a journal one at a time, because its replies do not name their requests.</summary>
internal sealed class StreamActor(IActorRef journal) : UntypedActor
{
    private readonly Queue<Operation> _operations = [];
    private byte[]? _record;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Operation operation:
                _operations.Enqueue(operation);
                if (_operations.Count == 1)
                    journal.Tell(operation.Request);
                break;
            case ReplayedMessage replayed:
                _record = replayed.Persistent.Payload as byte[];
                break;
            case RecoverySuccess or WriteMessageSuccess:
            case ReplayMessagesFailure when _operations.Peek().MayFail:
                var (then, record) = (_operations.Dequeue().Then, _record);
                _record = null;
                Context.Parent.Tell(new Continuation(() => then(record, (message as RecoverySuccess)?.HighestSequenceNr ?? 0)));
                if (_operations.TryPeek(out var next))
                    journal.Tell(next.Request);
                break;
            case ReplayMessagesFailure failure:
                Fail(failure.Cause);
                break;
            case WriteMessageFailure failure:
                Fail(failure.Cause);
                break;
            case WriteMessageRejected rejection:
                Fail(rejection.Cause);
                break;
        }
    }

    // A failed write may still land, so no operation follows it.
    private static void Fail(Exception cause) => Context.Parent.Tell(new Continuation(() =>
        throw new IOException($"Its storage has failed: {cause.GetBaseException().Message} Fix the disk, and start it again.", cause)));

    /// <summary>A request, and what receives the record that it has read and the stream's highest number.</summary>
    internal sealed record Operation(IJournalRequest Request, Action<byte[]?, long> Then, bool MayFail = false)
        : INoSerializationVerificationNeeded;
}
