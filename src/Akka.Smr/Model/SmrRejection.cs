namespace Akka.Smr;

/// <summary>The reason why a request was rejected. A rejected request has no effect.</summary>
public enum SmrRejection : byte
{
    /// <summary>No leader could be found in time.</summary>
    NoLeader = 0,

    /// <summary>A capacity limit was reached. Retry after the suggested delay.</summary>
    Overloaded = 1,

    /// <summary>The serialized message exceeds <c>max-command-bytes</c>.</summary>
    TooLarge = 2,

    /// <summary>
    /// The state machine declares no handler for the message's type, the replica cannot deserialize the message, or the message contains a
    /// type that <see cref="SmrSettings.AllowedPayloadTypes"/> does not allow.
    /// </summary>
    NotHandled = 3,

    /// <summary>The message could not be serialized on this node, or would arrive changed.</summary>
    NotSerializable = 4,

    /// <summary>The sequence number or the session name is invalid. Numbers start at 1 and must lie within the session's window.</summary>
    InvalidSession = 5,

    /// <summary>The maximum number of sessions is reached.</summary>
    TooManySessions = 6,

    /// <summary>Another membership change is in progress, or the requested change is invalid.</summary>
    InvalidChange = 7,

    /// <summary>The replica is unhealthy, or the actor system has terminated.</summary>
    Unavailable = 8,

    /// <summary>
    /// The node is leaving and accepts no new requests. Retry through another node, or through this one after it has restarted.
    /// </summary>
    NodeLeaving = 9,

    /// <summary>
    /// A member of the group cannot deserialize or handle the message, or lacks a property that it fills. The member runs an older version,
    /// as during a rolling update, or one that no longer supports the message. Retry once all members run a version that supports it.
    /// </summary>
    NotYetHandled = 10,

    /// <summary>
    /// For a query with a <see cref="ReadBound"/> or a <see cref="StateAt"/>: no replica with a fresh enough state replied in time, or the
    /// requested position is beyond the end of the log. The detail says which.
    /// </summary>
    StateTooOld = 11,

    /// <summary>
    /// For a query with a <see cref="StateAt"/>: no replica retains a state that old. The detail and the result's index give the oldest
    /// available state.
    /// </summary>
    StateGone = 12,

    /// <summary>
    /// The node's site is not the primary. A standby serves only local reads and event streams. Send the request to the other site.
    /// </summary>
    NotPrimary = 13,

    /// <summary>
    /// The idempotency key was first used for a different request, whose outcome is in <see cref="SmrResult{T}.FirstOutcome"/>. This is
    /// final: do not retry.
    /// </summary>
    KeyReused = 14,

    /// <summary>The idempotency key is empty, or the request cannot have one.</summary>
    InvalidKey = 15,
}
