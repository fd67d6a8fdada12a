namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// A request whose sender gets a refusal while the replica runs no Raft core, as during its start or after a fault. Such a replica drops
/// the other messages of its components.
/// </summary>
internal interface IReplicaRequest
{
    /// <summary>True if a replica whose state has diverged must refuse the request too.</summary>
    bool NeedsState => false;

    /// <summary>Sends the refusal. The default suits an administrative request to one particular replica.</summary>
    void Refuse(IRefusingReplica replica) => replica.Reply(new AdministrationDone(false, false, replica.Reason, null));
}

/// <summary>An administrative request to the leader. Its refusal is retryable, because another node may have the leader.</summary>
internal interface ILeaderRequest : IReplicaRequest
{
    void IReplicaRequest.Refuse(IRefusingReplica replica) =>
        replica.Reply(new AdministrationDone(false, false, replica.Reason, null) { IsRetryable = true });
}

/// <summary>The view that an <see cref="IReplicaRequest"/> has of the replica that cannot serve it.</summary>
internal interface IRefusingReplica
{
    string GroupName { get; }

    /// <summary>The cause, for the user.</summary>
    string Reason { get; }

    /// <summary>True if the replica runs with a diverged state; false if it runs no core.</summary>
    bool IsDiverged { get; }

    /// <summary>Replies to the sender of the request.</summary>
    void Reply(object refusal);

    /// <summary>Refuses the commands or queries of a proxy, which then tries another replica.</summary>
    void RefuseAll(IReadOnlyList<Request> requests);
}
