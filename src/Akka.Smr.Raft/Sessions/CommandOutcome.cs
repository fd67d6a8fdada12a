namespace Akka.Smr.Raft.Sessions;

/// <summary>The outcome of a session's command. Stored in snapshots, so the numbers must never change.</summary>
internal enum CommandOutcome : byte
{
    /// <summary>The command was not executed.</summary>
    NotRun = 0,

    /// <summary>The command succeeded.</summary>
    Done = 1,

    /// <summary>The command was executed and failed without changing the state.</summary>
    Failed = 2,
}
