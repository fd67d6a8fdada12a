using System.Buffers.Binary;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Protocol.Messages;

/// <summary>The outcome of a request at the replica.</summary>
internal enum ReplyKind : byte
{
    /// <summary>
    /// The command was committed and applied, or the query was served. The payload is an encoded <see cref="Values.Payloads.UserPayload"/>.
    /// </summary>
    Done = 0,

    /// <summary>
    /// The command was committed, but its handler threw. The state is unchanged on every replica. The payload is the failure message in
    /// UTF-8.
    /// </summary>
    Failed = 1,

    /// <summary>The request is in no log and has no effect; see <see cref="Reply.Reason"/>.</summary>
    Refused = 2,

    /// <summary>The command was appended to a log, and this replica does not know its outcome.</summary>
    Unknown = 3,

    /// <summary>The session has expired, so it is unknown whether the command was already applied.</summary>
    SessionExpired = 4,

    /// <summary>The session no longer remembers this sequence number. The command was either applied or abandoned.</summary>
    StaleSequence = 5,

    /// <summary>The sequence number is beyond the session's window. The command was not applied.</summary>
    OutsideWindow = 6,

    /// <summary>The session table is full. The command was not applied.</summary>
    SessionTableFull = 7,

    /// <summary>The message has no handler or cannot be deserialized, and has no effect. The payload is the reason in UTF-8.</summary>
    Invalid = 8,

    /// <summary>
    /// The request was executed, but its reply is too large for a frame; see <see cref="Reply.Parts"/>. The payload is the reason in UTF-8.
    /// </summary>
    ReplyTooLarge = 9,

    /// <summary>The command was already applied, and its reply was evicted from the session. The payload is the reason in UTF-8.</summary>
    ReplyForgotten = 10,

    /// <summary>The replica was asked to answer immediately, and its state is not known to satisfy the query's bound.</summary>
    TooOld = 11,

    /// <summary>
    /// The historical state is older than any that this replica can reconstruct. <see cref="Reply.At"/> is the oldest available.
    /// </summary>
    PastGone = 12,

    /// <summary>The historical state could not be reconstructed. The payload is the reason in UTF-8.</summary>
    PastUnreadable = 13,

    /// <summary>
    /// The answer to the lookup of an idempotency key, and to a command whose key was first used for another command. The payload is a
    /// <see cref="Keys.KeyReply"/>, or empty if the key has no record.
    /// </summary>
    KeyRecord = 14,

    /// <summary>
    /// This attempt had no effect, because its <see cref="Request.Order"/> was early. The payload is the sender's epoch (int64).
    /// </summary>
    OutOfOrder = 15,
}

/// <summary>The answer to one <see cref="Request"/>.</summary>
/// <param name="Id">The id of the request.</param>
/// <param name="Kind">The outcome.</param>
/// <param name="At">The log position of the command, or the applied index at which a query was served; otherwise zero.</param>
/// <param name="Reason">The reason, for <see cref="ReplyKind.Refused"/>.</param>
/// <param name="Payload">See <see cref="ReplyKind"/>.</param>
internal readonly record struct Reply(long Id, ReplyKind Kind, EntryId At, RefusalReason Reason, ReadOnlyMemory<byte> Payload)
{
    /// <summary>
    /// For <see cref="ReplyKind.Invalid"/>: a member cannot deserialize or handle the command, for example because it runs an older
    /// version. The command may be retried once all members run the same version.
    /// </summary>
    public bool IsUnsupportedByMember { get; init; }

    /// <summary>For <see cref="ReplyKind.Invalid"/>: the cause that the payload describes.</summary>
    public ReasonCode Code { get; init; }

    /// <summary>The <see cref="FailureCause"/> of a failure, also inside a <see cref="ReplyKind.KeyRecord"/>.</summary>
    public byte[]? Cause { get; init; }

    /// <summary>
    /// Describes the real payload, if that exceeds a frame. The kind and the payload are then for a requester that fetches no parts, and
    /// <see cref="ReplyKind.ReplyTooLarge"/> stands for <see cref="ReplyKind.Done"/>.
    /// </summary>
    public ReplyParts? Parts { get; init; }

    /// <summary>Returns the epoch in a reply of the kind <see cref="ReplyKind.OutOfOrder"/>; otherwise null.</summary>
    public long? ReadEpoch() =>
        Kind == ReplyKind.OutOfOrder && BinaryPrimitives.TryReadInt64LittleEndian(Payload.Span, out var epoch) ? epoch : null;
}

/// <summary>Replies to one proxy's requests, which may come from different batches.</summary>
/// <param name="Replies">The answers.</param>
/// <param name="Leader">The address of the leader's node; null if the replica knows no leader.</param>
/// <param name="LeaderName">The leader's member name.</param>
/// <param name="RetryAfter">For rejections: the suggested delay before a retry; zero to retry immediately.</param>
internal sealed record ReplyBatch(IReadOnlyList<Reply> Replies, string? Leader, string? LeaderName, TimeSpan RetryAfter) : ISmrMessage
{
    /// <summary>The ids of commands that wait for an asynchronous handler on the leader. Their replies follow later.</summary>
    public IReadOnlyList<long> Deferred { get; init; } = [];

    /// <summary>The group's <see cref="Records.ForkHistory.RootIdOf"/>; zero if it is unknown.</summary>
    public ulong RootId { get; init; }

    /// <summary>The <see cref="Runtime.SeenStamp"/> of the replica's node.</summary>
    public long SeenStamp { get; init; }

    /// <summary>A description of the replica's fault; null if there is none.</summary>
    public string? Fault { get; init; }

    /// <summary>The cause of <see cref="Fault"/>.</summary>
    public ReasonCode FaultCode { get; init; }

    /// <inheritdoc cref="GroupDescription.PayloadFormat" />
    public PayloadFormatVersion PayloadFormat { get; init; } = PayloadFormatVersion.First;
}
