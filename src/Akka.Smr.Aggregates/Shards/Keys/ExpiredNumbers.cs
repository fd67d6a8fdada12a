using Akka.Smr.Aggregates.Protocol.Keys;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>The exact set of a session's sequence numbers whose claims have expired, in pages of ascending ranges.</summary>
/// <remarks>
/// The session's row is the last page. A full page moves its lower half to a new row, whose position consists of the session's id and the
/// page's last number. A range is two varints: its distance from the previous range, and its last number minus its first.
/// </remarks>
internal static class ExpiredNumbers
{
    // It determines the replicated state, so it must never change.
    private const int RangesPerPage = 128;

    public static bool Contains(IKeyRows rows, KeyRow session, long number) =>
        Find(rows, session, number).Ranges.Exists(range => range.First <= number && number <= range.Last);

    public static void Add(IKeyRows rows, KeyRow session, long number)
    {
        var (page, ranges) = Find(rows, session, number);
        var at = ranges.FindLastIndex(range => range.First <= number) + 1;
        ranges.Insert(at, (number, number));
        JoinWithPrevious(ranges, at + 1);
        JoinWithPrevious(ranges, at);
        if (ranges.Count > RangesPerPage)
        {
            var lower = ranges[..(RangesPerPage / 2)];
            rows.Put(PositionOf(session, lower[^1].Last).WithBody(Write(lower)), isNew: true);
            ranges.RemoveRange(0, lower.Count);
        }

        rows.Put(page.WithBody(Write(ranges)), isNew: false);
    }

    /// <summary>Returns the row to which a number belongs.</summary>
    public static KeyRow PageOf(IKeyRows rows, KeyRow session, long number) =>
        rows.Scan(PositionOf(session, number), limit: 1) is [var page] && page.CompareTo(PositionOf(session, long.MaxValue)) <= 0
            ? page
            : session;

    private static (KeyRow Page, List<(long First, long Last)> Ranges) Find(IKeyRows rows, KeyRow session, long number)
    {
        // Increasing numbers need no further read.
        var newest = Read(session);
        return newest.Count > 0 && number < newest[0].First && PageOf(rows, session, number) is { Kind: KeyRowKind.Numbers } page
            ? (page, Read(page))
            : (session, newest);
    }

    private static KeyRow PositionOf(KeyRow session, long number) =>
        new(session.Slice, KeyRowKind.Numbers, (long)(session.Id >> 65), (session.Id << 64) | (ulong)number, []);

    private static void JoinWithPrevious(List<(long First, long Last)> ranges, int at)
    {
        if (at == 0 || at == ranges.Count || ranges[at].First - ranges[at - 1].Last > 1)
            return;
        ranges[at - 1] = (ranges[at - 1].First, Math.Max(ranges[at - 1].Last, ranges[at].Last));
        ranges.RemoveAt(at);
    }

    private static List<(long First, long Last)> Read(KeyRow page)
    {
        using var reader = new BinaryReader(new MemoryStream(page.Bytes, KeyRow.PositionBytes, page.Body.Length));
        var ranges = new List<(long, long)>();
        for (var last = 0L; reader.BaseStream.Position < reader.BaseStream.Length;)
        {
            var first = last + reader.Read7BitEncodedInt64();
            ranges.Add((first, last = first + reader.Read7BitEncodedInt64()));
        }

        return ranges;
    }

    private static byte[] Write(List<(long First, long Last)> ranges)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        var previous = 0L;
        foreach (var (first, last) in ranges)
        {
            writer.Write7BitEncodedInt64(first - previous);
            writer.Write7BitEncodedInt64(last - first);
            previous = last;
        }

        return bytes.ToArray();
    }
}
