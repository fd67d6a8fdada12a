using System.Buffers.Binary;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>
/// The body of a session's row: the sequence numbers whose claims have expired, as ascending ranges. Each has its first and last number in
/// eight bytes, little-endian. Beyond <see cref="MaxRanges"/>, the smallest gap is closed, so an unused number may count as used.
/// </summary>
internal static class ExpiredNumbers
{
    /// <summary>It determines the replicated state, so it must never change.</summary>
    public const int MaxRanges = 64;

    private const int RangeBytes = 2 * sizeof(long);

    public static bool Contains(ReadOnlySpan<byte> body, long number) =>
        Read(body).Exists(range => range.First <= number && number <= range.Last);

    public static byte[] Add(ReadOnlySpan<byte> body, long number)
    {
        var ranges = Read(body);
        ranges.Insert(ranges.FindLastIndex(range => range.First <= number) + 1, (number, number));
        while (ranges.Count > 1 && Enumerable.Range(1, ranges.Count - 1).MinBy(GapBefore) is var next
            && (ranges.Count > MaxRanges || GapBefore(next) <= 1))
        {
            ranges[next - 1] = (ranges[next - 1].First, Math.Max(ranges[next - 1].Last, ranges[next].Last));
            ranges.RemoveAt(next);
        }

        var bytes = new byte[ranges.Count * RangeBytes];
        foreach (var (i, (first, last)) in ranges.Index())
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(i * RangeBytes), first);
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan((i * RangeBytes) + sizeof(long)), last);
        }

        return bytes;

        long GapBefore(int range) => ranges[range].First - ranges[range - 1].Last;
    }

    private static List<(long First, long Last)> Read(ReadOnlySpan<byte> body)
    {
        var ranges = new List<(long, long)>((body.Length / RangeBytes) + 1);
        for (; !body.IsEmpty; body = body[RangeBytes..])
            ranges.Add((BinaryPrimitives.ReadInt64LittleEndian(body), BinaryPrimitives.ReadInt64LittleEndian(body[sizeof(long)..])));
        return ranges;
    }
}
