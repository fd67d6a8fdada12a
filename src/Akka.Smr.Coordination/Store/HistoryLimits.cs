namespace Akka.Smr.Coordination.Store;

/// <summary>
/// The limits on the retained history. When one is exceeded, the oldest sixteenth is compacted in one step, so that not every command has
/// to compact.
/// </summary>
/// <param name="Revisions">The maximum number of revisions, at least 1.</param>
/// <param name="Bytes">The approximate maximum memory usage. The last revision is retained regardless of its size.</param>
internal sealed record HistoryLimits(long Revisions, long Bytes)
{
    /// <summary>The limits that apply until a command changes them.</summary>
    public static HistoryLimits Default { get; } = new(100_000, 64L << 20);

    /// <summary>Trims a history to the limits.</summary>
    public History Trim(History history)
    {
        if (history.Last - history.First + 1 <= Revisions && history.Bytes <= Bytes)
            return history;
        var first = Math.Max(history.First, history.Last - (Revisions - (Revisions / 16)) + 1);
        return history.DropBefore(history.FirstWithin(first, Bytes - (Bytes / 16)));
    }
}
