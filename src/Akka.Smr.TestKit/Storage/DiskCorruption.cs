namespace Akka.Smr.TestKit.Storage;

/// <summary>The kinds of row that a replica reads when it starts.</summary>
internal enum CorruptedPart
{
    EarlierRecord,
    MissingRecord,
    LastRecord,
    StorageId,
    HighWaterMark,
    Snapshot,
}

/// <summary>Corrupts the data of the replicas on a disk, whose node must be down.</summary>
internal static class DiskCorruption
{
    // The format number and the manifest have no checksum. Changed, they look like data of a newer version, which is never repaired.
    private const int EnvelopeBytes = 12;

    /// <summary>Corrupts a random part, and returns a description.</summary>
    public static string? Inject(SimulatedDisk disk, SeededRandom random) =>
        Inject(disk, random, random.Pick(Enum.GetValues<CorruptedPart>())) ?? Inject(disk, random, CorruptedPart.EarlierRecord);

    /// <summary>Flips a bit of one row, zeroes or truncates its end, or removes it. Returns null if the disk has no such row.</summary>
    public static string? Inject(SimulatedDisk disk, SeededRandom random, CorruptedPart part)
    {
        var rows = (part is CorruptedPart.HighWaterMark or CorruptedPart.Snapshot ? disk.Snapshots : disk.Journal).Rows;
        var candidates = rows.Keys.Where(id => Holds(id, part)).Order(StringComparer.Ordinal)
            .SelectMany(id => RowsOf(rows, id, part).Select(row => (id, row.Key, row.Value))).ToList();
        if (candidates.Count == 0)
            return null;
        var (key, number, stored) = random.Pick(candidates);
        var at = (int)random.Next((long)StoredRow.HeaderLength(stored) + EnvelopeBytes, stored.Length);
        byte[] changed = random.Chance(0.5) ? [.. stored] : [.. stored[..at], .. new byte[stored.Length - at]];
        changed[at] = (byte)(stored[at] ^ 0x10);
        rows.Set(key, number, part == CorruptedPart.MissingRecord ? null : random.Chance(0.2) ? stored[..at] : changed);
        disk.MarkCorrupt("storage corrupted");
        return $"{part}: row {number} of {key}";
    }

    private static bool Holds(string id, CorruptedPart part) => (part, id.Split(':')) switch
    {
        (CorruptedPart.Snapshot, _) => id.StartsWith("smr-", StringComparison.Ordinal) && id.Contains("-snap-", StringComparison.Ordinal),
        (CorruptedPart.HighWaterMark, var names) => names is ["smr", .., "mark"] or ["smr", "=marks", ..],
        (CorruptedPart.StorageId, var names) => names is ["smr", _, _],
        (_, var names) => names is ["smr", _, _, _],
    };

    private static IEnumerable<KeyValuePair<long, byte[]>> RowsOf(DiskRows rows, string id, CorruptedPart part)
    {
        var live = rows.Of(id).Where(static row => row.Value.Length > StoredRow.HeaderLength(row.Value) + EnvelopeBytes);
        return part switch
        {
            CorruptedPart.EarlierRecord or CorruptedPart.MissingRecord => live.SkipLast(1),
            CorruptedPart.Snapshot => live,
            _ => live.TakeLast(1),
        };
    }
}
