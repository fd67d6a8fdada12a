namespace KeyValue.Hosting;

/// <summary>Thrown when the storage cannot be used. The process exits with the given exit code.</summary>
internal sealed class StorageException(int exitCode, string message) : Exception(message)
{
    /// <summary>The remedy that every message about corrupt storage includes.</summary>
    public const string Rejoin = "Restart the node with an empty folder as a new member: remove it from the group, then add it again.";

    public int ExitCode => exitCode;
}
