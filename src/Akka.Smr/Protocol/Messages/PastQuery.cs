namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// A query on a historical state, sent to any replica. The reply is a <see cref="ReplyBatch"/>; if the query takes a while, an empty batch
/// is sent first. It is a separate message type so that a replica without support for historical queries ignores it instead of answering
/// from its current state.
/// </summary>
/// <param name="Request">The query.</param>
/// <param name="At">The state to query.</param>
internal sealed record PastQuery(Request Request, StateAt At) : ISmrMessage, IReplicaRequest
{
    /// <summary>
    /// The time limit for both the caller and the replica. Replaying a copy of the state machine to a historical state takes as long as a
    /// recovery.
    /// </summary>
    public static TimeSpan QueryTimeout { get; } = TimeSpan.FromSeconds(60);

    bool IReplicaRequest.NeedsState => true;

    void IReplicaRequest.Refuse(IRefusingReplica replica) => replica.RefuseAll([Request]);
}
