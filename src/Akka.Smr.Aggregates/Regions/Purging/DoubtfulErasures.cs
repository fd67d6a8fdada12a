using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>
/// The recorded erasures that a region lacks, and whose source is <see cref="ErasureSource.Unknown"/>. An erasure cannot be undone, and a
/// purged aggregate must not be served. So these ids wait for an operator.
/// </summary>
internal sealed class DoubtfulErasures(string region, ErasureRecords records, StorageHistory history, List<RecordedErasure> erasures)
{
    private const int MaxNamedFiles = 5;

    public IReadOnlyList<RecordedErasure> Erasures => erasures;

    /// <summary>The file with which an operator has them erased. Its name fits neither a later purge nor another cluster.</summary>
    public string Confirmation { get; } = erasures.MaxBy(static one => one.Stamp) is { } newest
        ? $"{region}.erase-again-{newest.Stamp}-{history.FirstStartAfter(newest)}"
        : throw new ArgumentException("There must be an erasure.", nameof(erasures));

    /// <summary>Returns the cause and both remedies.</summary>
    public string Describe()
    {
        var files = erasures.Select(static one => one.File).Distinct().Order(StringComparer.Ordinal).ToList();
        var more = files.Count > MaxNamedFiles ? $" and {files.Count - MaxNamedFiles} more" : "";
        var named = string.Join(", ", files.Take(MaxNamedFiles)) + more;
        return $"The region \"{region}\" lacks {erasures.Count} erasures that a purge has recorded in \"{records.Directory}\", in {named}. "
            + "It neither serves nor erases those aggregates, and its readers of events wait. If the region runs on older storage, such as "
            + $"a restored database, create the empty file {Confirmation} there, which erases them again. If another cluster has purged "
            + "them, give that cluster its own backup directory, and move those files there.";
    }
}
