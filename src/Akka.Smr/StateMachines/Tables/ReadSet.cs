using Akka.Smr.Storage.Tables;

namespace Akka.Smr.StateMachines.Tables;

/// <summary>
/// The lookups and scans of some code, in order, with the rows that they returned. Deterministic code has the same result for as long as
/// each of them returns the same rows. A missing key and the gaps of a range are covered, because the reads themselves are repeated.
/// </summary>
internal sealed class ReadSet
{
    private const int OverheadBytes = 64;

    private readonly List<RecordedRead> _reads = [];

    public IReadOnlyList<RecordedRead> Reads => _reads;

    /// <summary>The approximate size of the keys and rows.</summary>
    public long Bytes { get; private set; }

    /// <summary>True if a row could not be deserialized, even if the code has caught that exception.</summary>
    public bool HasUnreadableRow { get; set; }

    public void Add(RecordedRead read)
    {
        _reads.Add(read);
        Bytes += OverheadBytes + read.Key.Length + read.Rows.Sum(static row => (long)OverheadBytes + row.Key.Length + row.Value.Length);
    }

    /// <summary>Repeats the reads, and returns the first that has another result now; null if there is none.</summary>
    public RecordedRead? FindChanged(TableRows rows) => _reads.Find(read => !read.IsCurrentIn(rows));
}

/// <summary>A lookup or a scan.</summary>
/// <param name="Key">The key, or the lowest key of the range.</param>
/// <param name="Scan">The other arguments of <see cref="TableRows.Scan"/>; null for a lookup.</param>
/// <param name="Rows">The result.</param>
internal sealed record RecordedRead(byte[] Key, (byte[]? To, int Limit, bool Descending, long MaxBytes)? Scan, TableRow[] Rows)
{
    public bool IsCurrentIn(TableRows rows)
    {
        var current = Scan is { } scan
            ? rows.Scan(Key, scan.To, scan.Limit, scan.Descending, scan.MaxBytes)
            : rows.Find(Key) is { } row ? [row] : [];
        return current.Count == Rows.Length && current.Zip(Rows).All(static pair => AreEqual(pair.First, pair.Second));
    }

    // The version selects the conversion of a value.
    private static bool AreEqual(TableRow one, TableRow other) =>
        one.Version == other.Version && one.Key.AsSpan().SequenceEqual(other.Key) && one.Value.Span.SequenceEqual(other.Value.Span);
}
