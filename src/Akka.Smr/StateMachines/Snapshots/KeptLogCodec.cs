using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines.Snapshots;

/// <summary>
/// Encodes a fork's <see cref="KeptLog"/>: the commit index (int64), the number of terms and the length of the promoted site's name (int32
/// each), a byte that is 1 if events were lost, the first index, the number and the hash of each term (int64 each), and the name in UTF-8.
/// </summary>
internal static class KeptLogCodec
{
    private const int FixedBytes = sizeof(long) + (2 * sizeof(int)) + 1;
    private const int TermBytes = 3 * sizeof(long);

    public static int SizeOf(KeptLog kept) =>
        FixedBytes + (kept.Terms.Starts.Length * TermBytes) + Encoding.UTF8.GetByteCount(kept.PromotedSite);

    /// <summary>Writes to the start of the bytes, and advances them.</summary>
    public static void Write(KeptLog kept, ref Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt64LittleEndian(bytes, kept.Committed);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[8..], kept.Terms.Starts.Length);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[12..], Encoding.UTF8.GetByteCount(kept.PromotedSite));
        bytes[FixedBytes - 1] = kept.HasLostEvents ? (byte)1 : (byte)0;
        bytes = bytes[FixedBytes..];
        foreach (var start in kept.Terms.Starts)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes, start.Id.Index.Value);
            BinaryPrimitives.WriteInt64LittleEndian(bytes[8..], start.Id.Term.Value);
            BinaryPrimitives.WriteUInt64LittleEndian(bytes[16..], start.TermHash);
            bytes = bytes[TermBytes..];
        }

        var nameBytes = Encoding.UTF8.GetBytes(kept.PromotedSite, bytes);
        bytes = bytes[nameBytes..];
    }

    /// <summary>Reads from the start of the bytes and advances them. Throws <see cref="InvalidDataException"/> for invalid input.</summary>
    public static KeptLog Read(ref ReadOnlySpan<byte> bytes)
    {
        var head = Take(ref bytes, FixedBytes);
        var terms = Take(ref bytes, (long)BinaryPrimitives.ReadInt32LittleEndian(head[8..]) * TermBytes);
        var name = Take(ref bytes, BinaryPrimitives.ReadInt32LittleEndian(head[12..]));
        var starts = new EntryFingerprint[terms.Length / TermBytes];
        for (var i = 0; i < starts.Length; i++, terms = terms[TermBytes..])
        {
            var id = new EntryId(new LogIndex(Count(terms)), new Term(Count(terms[8..])));
            starts[i] = new EntryFingerprint(id, BinaryPrimitives.ReadUInt64LittleEndian(terms[16..]));
        }

        return LogLineage.TryCreate(starts) is { } lineage && head[^1] <= 1 && Utf8.IsValid(name)
            ? new KeptLog(lineage, Count(head)) { PromotedSite = Encoding.UTF8.GetString(name), HasLostEvents = head[^1] == 1 }
            : throw Corrupt();
    }

    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> bytes, long length)
    {
        var taken = length >= 0 && length <= bytes.Length ? bytes[..(int)length] : throw Corrupt();
        bytes = bytes[taken.Length..];
        return taken;
    }

    private static long Count(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.ReadInt64LittleEndian(bytes) is >= 0 and var count ? count : throw Corrupt();

    private static InvalidDataException Corrupt() => new("The terms of a fork in the snapshot are corrupt or truncated.");
}
