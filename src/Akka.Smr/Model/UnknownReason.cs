namespace Akka.Smr;

/// <summary>The reason why the outcome of a command is unknown.</summary>
public enum UnknownReason : byte
{
    /// <summary>The command was sent, but no reply arrived in time.</summary>
    TimedOut = 0,

    /// <summary>The command's session has expired, so the group no longer knows whether it was already applied.</summary>
    SessionExpired = 1,

    /// <summary>The sequence number is older than those that the session remembers.</summary>
    StaleSequence = 2,

    /// <summary>The caller stopped waiting.</summary>
    Canceled = 3,

    /// <summary>
    /// The command was applied, but its reply cannot be returned: the reply does not fit in memory, was evicted from the session, has
    /// another type than requested, or cannot be deserialized on this node.
    /// </summary>
    UnreadableReply = 4,

    /// <summary>
    /// The leader lost leadership during an administrative request. The group's status shows whether the request took effect.
    /// </summary>
    LeadershipLost = 5,
}
