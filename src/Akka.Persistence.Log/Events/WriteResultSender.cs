using Akka.Actor;

namespace Akka.Persistence.Log.Events;

/// <summary>
/// Sends the result of a write to a persistent actor as Akka.Persistence requires: first for the whole batch, then for each event.
/// </summary>
internal static class WriteResultSender
{
    /// <summary>Sends the result messages.</summary>
    /// <param name="write">The write request.</param>
    /// <param name="rejections">For each atomic write, the reason for its rejection or null; null if none was rejected.</param>
    /// <param name="failure">The failure that left the outcome unknown; null if the write succeeded.</param>
    /// <param name="journal">The sender of the batch result.</param>
    public static void Send(WriteMessages write, IReadOnlyList<Exception?>? rejections, Exception? failure, IActorRef journal)
    {
        var actor = write.PersistentActor;
        actor.Tell(failure is null
            ? WriteMessagesSuccessful.Instance
            : new WriteMessagesFailed(failure, write.Messages.Count(static message => message is AtomicWrite)), journal);
        var atomic = 0;
        foreach (var message in write.Messages)
        {
            if (message is not AtomicWrite)
            {
                actor.Tell(new LoopMessageSuccess(message.Payload, write.ActorInstanceId), message.Sender);
                continue;
            }

            var rejection = rejections?[atomic++];
            foreach (var written in (IEnumerable<IPersistentRepresentation>)message.Payload)
                actor.Tell(Of(written, rejection, failure, write.ActorInstanceId), written.Sender);
        }
    }

    private static IJournalResponse Of(IPersistentRepresentation written, Exception? rejection, Exception? failure, int instance) =>
        failure is not null ? new WriteMessageFailure(written, failure, instance)
        : rejection is not null ? new WriteMessageRejected(written, rejection, instance)
        : new WriteMessageSuccess(written, instance);
}
