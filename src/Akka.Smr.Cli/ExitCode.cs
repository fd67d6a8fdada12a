namespace Akka.Smr.Cli;

/// <summary>The exit codes of the tool. Scripts depend on the numbers, which docs/reference/cli.md lists.</summary>
internal enum ExitCode
{
    /// <summary>The command is complete.</summary>
    Success = 0,

    /// <summary>The request was refused or has failed. Repeating it unchanged does not help.</summary>
    Refused = 1,

    /// <summary>The command line is invalid.</summary>
    Usage = 2,

    /// <summary>The node cannot be reached, or the group has no leader. It is safe to retry.</summary>
    Unavailable = 3,

    /// <summary>A change may have been made, or is still in progress.</summary>
    Unknown = 4,

    /// <summary>The token is missing or wrong, or the application has not opened the route.</summary>
    Denied = 5,

    /// <summary>The command has found an unhealthy group or corrupt data.</summary>
    Unhealthy = 6,

    /// <summary>A dangerous command was not confirmed.</summary>
    NotConfirmed = 7,

    /// <summary>The command was interrupted.</summary>
    Interrupted = 130,
}
