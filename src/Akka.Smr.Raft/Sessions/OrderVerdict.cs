namespace Akka.Smr.Raft.Sessions;

/// <summary>The <see cref="SenderTable"/>'s decision about a command.</summary>
internal enum OrderVerdict : byte
{
    /// <summary>The command may run.</summary>
    InOrder,

    /// <summary>Its predecessor has not run, or its epoch is out of date. It may run if its sender stamps it again.</summary>
    Early,

    /// <summary>The lane has reached or passed the command, so it must never run from now on.</summary>
    Passed,
}
