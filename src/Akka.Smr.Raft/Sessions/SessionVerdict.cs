namespace Akka.Smr.Raft.Sessions;

/// <summary>The session table's decision about a command.</summary>
internal enum SessionVerdict : byte
{
    /// <summary>The command is new: execute it, then record its reply.</summary>
    Execute,

    /// <summary>The command was executed before: return the recorded reply.</summary>
    Replay,

    /// <summary>The client has declared that it no longer needs the reply. It is unknown whether the command was executed.</summary>
    Stale,

    /// <summary>The session no longer exists. It is unknown whether the command was executed.</summary>
    Expired,

    /// <summary>The sequence number is too far above the client's low-water mark. The command was definitely not executed.</summary>
    OutsideWindow,

    /// <summary>There is no room for another session. The command was definitely not executed.</summary>
    TableFull,

    /// <summary>The command is malformed and was definitely not executed.</summary>
    Invalid,

    /// <summary>The command succeeded earlier, and its reply was evicted.</summary>
    Forgotten,

    /// <summary>The command failed earlier without changing the state, and its reply was evicted.</summary>
    FailureForgotten,
}
