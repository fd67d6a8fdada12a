namespace KeyValue.Hosting;

/// <summary>The exit codes of a node's process. A supervisor can rely on them.</summary>
internal static class ExitCode
{
    /// <summary>The node shut down on request.</summary>
    public const int Success = 0;

    /// <summary>The command line or a configuration file is invalid. A restart will not help.</summary>
    public const int BadConfiguration = 2;

    /// <summary>The node's storage is corrupt beyond repair. It must rejoin as a new member, with an empty folder.</summary>
    public const int StorageDamaged = 3;

    /// <summary>The storage was not usable at start-up.</summary>
    public const int DiskFault = 4;

    /// <summary>Other nodes have quarantined the actor system. Restart the node.</summary>
    public const int Quarantined = 5;
}
