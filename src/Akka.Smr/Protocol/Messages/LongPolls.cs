namespace Akka.Smr.Protocol.Messages;

/// <summary>A replica's reply to a long poll.</summary>
internal interface ILongPollResponse : ISmrMessage
{
    /// <summary>The correlation id of the request.</summary>
    long Id { get; }

    /// <summary>True if this replica cannot serve the request; another replica may.</summary>
    bool IsUnavailable { get; }
}

/// <summary>
/// A long poll from a node's reader that completes when the replica has applied entries after an index. The reply is an
/// <see cref="IndexKnown"/>.
/// </summary>
/// <param name="Id">The correlation id.</param>
/// <param name="After">An index of the log.</param>
/// <param name="Wait">The maximum time for which the replica waits.</param>
internal sealed record AwaitIndex(long Id, long After, TimeSpan Wait) : ISmrMessage, IReplicaRequest
{
    bool IReplicaRequest.NeedsState => true;

    void IReplicaRequest.Refuse(IRefusingReplica replica) => replica.Reply(new IndexKnown(Id, 0));
}

/// <summary>The reply to <see cref="AwaitIndex"/>: subsequent queries on this replica see the log up to this index.</summary>
/// <param name="Id">The correlation id of the request.</param>
/// <param name="Index">
/// The index. If the wait timed out, it is at most the requested index. Zero if the replica cannot serve the request.
/// </param>
internal sealed record IndexKnown(long Id, long Index) : ILongPollResponse
{
    public bool IsUnavailable => Index == 0;
}
