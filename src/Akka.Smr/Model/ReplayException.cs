namespace Akka.Smr;

/// <summary>
/// Thrown when the current code cannot decode a backup's state or computes another result for one of its entries, or when the backup
/// contains nothing to check. The message names the cause and the remedy.
/// </summary>
public sealed class ReplayException : Exception
{
    internal ReplayException(string message, long? index = null, Exception? cause = null)
        : base(message, cause) =>
        Index = index;

    /// <summary>The log index of the first entry that differs or cannot be run; null if no entry is at fault.</summary>
    public long? Index { get; }

    /// <summary>True if the only fault is that the backup contains nothing to check, as is normal for an unused shard.</summary>
    internal bool HasNothingToCheck { get; init; }
}
