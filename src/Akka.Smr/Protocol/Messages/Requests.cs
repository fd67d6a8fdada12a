using Akka.Event;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// A command or query sent by a proxy. The proxy serializes the payload once, and it is never serialized again. For a command it is the
/// payload of the log entry (see <see cref="SessionCommand"/>), whose body is an encoded
/// <see cref="Values.Payloads.UserPayload"/>. For a query it is the encoded <see cref="Values.Payloads.UserPayload"/> itself.
/// </summary>
/// <param name="Id">The proxy's correlation id, which the reply carries.</param>
/// <param name="Kind">The entry's kind; the default for a query.</param>
/// <param name="Payload">The payload, which must not be modified.</param>
internal readonly record struct Request(long Id, EntryKind Kind, ReadOnlyMemory<byte> Payload)
{
    /// <summary>
    /// The staleness bound of a query: any replica that is fresh enough may answer without the leader. Bounded queries are sent in
    /// linearizable batches. A replica without support for bounds then serves them as linearizable, which satisfies any bound.
    /// </summary>
    public ReadBound? Bound { get; init; }

    /// <summary>
    /// For a request in the proxy's own session, the <see cref="ReplyBatch.RootId"/> of the group that has opened it; otherwise zero. A
    /// group that was bootstrapped again gives the same session ids to other proxies.
    /// </summary>
    public ulong SessionRootId { get; init; }

    /// <summary>
    /// The stamp of a command in a session. It is not in the payload, because only the leader knows whether all replicas can read it there.
    /// </summary>
    public OrderStamp Order { get; init; }

    /// <summary>The mark of a request that must be understood whole; the default for any other.</summary>
    public RequestMark Mark { get; init; }
}

/// <summary>
/// Commands of one proxy, in order, sent to the replica that the proxy believes to be the leader. The sender receives one or more
/// <see cref="ReplyBatch"/> messages.
/// </summary>
internal sealed record CommandBatch(IReadOnlyList<Request> Requests) : ISmrMessage, IReplicaRequest
{
    /// <summary>
    /// The trace spans of the requests by request id, in the W3C <c>traceparent</c> format; null if no request is traced.
    /// </summary>
    public IReadOnlyDictionary<long, string>? Spans { get; init; }

    /// <summary>The W3C <c>tracestate</c> of those spans that have one, by request id; null for none.</summary>
    public IReadOnlyDictionary<long, string>? TraceStates { get; init; }

    /// <summary>The address of a follower near the proxy that may answer too; null for none. See <see cref="ReplyDelegation"/>.</summary>
    public string? Replier { get; init; }

    /// <summary>The proxy's zone; empty for none, and before version 1.2.0.</summary>
    public string Zone { get; init; } = "";

    /// <summary>The <see cref="Runtime.SeenStamp"/> of the proxy's node.</summary>
    public long SeenStamp { get; init; }

    /// <summary>The feature level of the proxy's release; zero before version 2.0.0.</summary>
    public int SenderLevel { get; init; } = FeatureLevels.Newest;

    bool IReplicaRequest.NeedsState => true;

    void IReplicaRequest.Refuse(IRefusingReplica replica) => replica.RefuseAll(Requests);
}

/// <summary>Queries of one proxy, to any replica; a linearizable one is confirmed through the leader.</summary>
internal sealed record QueryBatch(ReadConsistency Consistency, IReadOnlyList<Request> Requests) : ISmrMessage, IReplicaRequest
{
    /// <summary>If true, bounded queries are answered immediately, with <see cref="ReplyKind.TooOld"/> if the state is too stale.</summary>
    public bool AnswerImmediately { get; init; }

    /// <inheritdoc cref="CommandBatch.SenderLevel" />
    public int SenderLevel { get; init; } = FeatureLevels.Newest;

    bool IReplicaRequest.NeedsState => true;

    void IReplicaRequest.Refuse(IRefusingReplica replica) => replica.RefuseAll(Requests);
}

/// <summary>Asks a replica for its <see cref="GroupDescription"/>.</summary>
internal sealed record DescribeGroup(string Group) : ISmrMessage, IDeadLetterSuppression;

/// <summary>
/// The information that a proxy needs about a group: the command and query types of the state machine, the members' addresses, the leader
/// and the maximum payload size. The types are in declaration order, and the first one that matches a message applies.
/// </summary>
internal sealed record GroupDescription(
    string Group,
    IReadOnlyList<HandledType> Handled,
    IReadOnlyList<string> Addresses,
    string? Leader,
    int MaxPayloadBytes) : ISmrMessage
{
    /// <summary>The region that the replica belongs to; empty for none, and before version 1.2.0.</summary>
    public string Region { get; init; } = "";

    /// <summary>True if the group may run a newer version than the replica, and so handle other types.</summary>
    public bool MayLag { get; init; }

    /// <summary>The reason why the replica cannot describe the group; null if it can.</summary>
    public string? Fault { get; init; }

    /// <summary>The payload format that proxies up to version 1.2.0 may send. Later ones always send the second.</summary>
    public PayloadFormatVersion PayloadFormat { get; init; } = PayloadFormatVersion.First;

    /// <summary>The group's replicated session window; zero if the proxy is to use its own setting.</summary>
    public int WindowCommands { get; init; }

    /// <summary>The replica's zone and fitness; null if it has no zone settings, or its version has no zones.</summary>
    public ZoneReport? Zone { get; init; }
}
