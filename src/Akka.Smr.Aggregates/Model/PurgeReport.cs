namespace Akka.Smr.Aggregates;

/// <summary>The result of <c>AggregateClient.Purge</c>.</summary>
/// <param name="Remaining">One sentence for each feed or member that may still hold a copy, with the cause and the remedy.</param>
public sealed record PurgeReport(IReadOnlyList<string> Remaining)
{
    /// <summary>
    /// True if no file and no live row of a current replica, at either site, holds an aggregate that was erased before the call. The
    /// places in <see cref="OutOfReach"/> still may.
    /// </summary>
    public bool IsComplete => Remaining.Count == 0;

    /// <summary>One sentence for each kind of copy that no purge can remove, such as backups, with the remedy.</summary>
    public IReadOnlyList<string> OutOfReach { get; init; } = [];
}
