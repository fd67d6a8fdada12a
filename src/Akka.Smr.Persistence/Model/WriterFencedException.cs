using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence;

/// <summary>
/// The journal refused a write because the stored history is not the one that the writer knows. Usually another incarnation of the actor
/// has written since this one recovered. The write had no effect. The actor stops, and its next incarnation recovers the stored history.
/// A snapshot or a deletion is refused in the same way if the journal has lost events that the actor knows, or if it would remove a later
/// incarnation's snapshot of the same events.
/// </summary>
public sealed class WriterFencedException : AkkaException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="persistenceId">The id of the refused write.</param>
    /// <param name="sequenceNr">The first sequence number of the refused write.</param>
    /// <param name="highestSequenceNr">The highest stored sequence number of the id.</param>
    public WriterFencedException(string persistenceId, long sequenceNr, long highestSequenceNr)
        : base($"Cannot write number {sequenceNr} of \"{persistenceId}\": the stored history, which ends at {highestSequenceNr}, is not "
            + "the one that this actor recovered. Another incarnation has written to it, the journal was restored, or the primary site "
            + "has changed. Start the actor again, and let only one actor write to a persistence id.")
    {
        PersistenceId = persistenceId;
    }

    private WriterFencedException(string persistenceId, string message)
        : base(message)
    {
        PersistenceId = persistenceId;
    }

#pragma warning disable SYSLIB0051, CS0672 // Akka.NET needs these two members to send an exception to another node.
    private WriterFencedException(SerializationInfo info, StreamingContext context)
        : base(info, context)
    {
        PersistenceId = info.GetString(nameof(PersistenceId))!;
    }

    /// <inheritdoc />
    public override void GetObjectData(SerializationInfo info, StreamingContext context)
    {
        base.GetObjectData(info, context);
        info.AddValue(nameof(PersistenceId), PersistenceId);
    }
#pragma warning restore SYSLIB0051, CS0672

    /// <summary>The id of the refused write.</summary>
    public string PersistenceId { get; }

    /// <summary>Returns the exception for the journal's reply.</summary>
    /// <param name="reply">The reply.</param>
    /// <param name="action">What was refused, such as "write number".</param>
    /// <param name="sequenceNr">The number that follows the action in the message.</param>
    /// <param name="persistenceId">The id.</param>
    internal static WriterFencedException Of(Fenced reply, string action, long sequenceNr, string persistenceId) => reply.Reason switch
    {
        FenceReason.Lost => new WriterFencedException(
            persistenceId,
            $"Cannot {action} {sequenceNr} of \"{persistenceId}\": events or snapshots that this actor has recovered or written were lost "
            + "when the journal was restored, recovered or bootstrapped again, or a standby was promoted. The stored history ends at "
            + $"{reply.Highest}. Start the actor again."),
        FenceReason.Superseded => new WriterFencedException(
            persistenceId,
            $"Cannot {action} {sequenceNr} of \"{persistenceId}\": an incarnation that recovered after this one has saved a snapshot of "
            + "the same events, and that snapshot is kept. Stop this actor, and let only one actor write to a persistence id."),
        _ => new WriterFencedException(persistenceId, sequenceNr, reply.Highest),
    };
}
