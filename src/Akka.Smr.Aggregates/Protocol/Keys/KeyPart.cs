using System.Buffers.Binary;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Aggregates.Protocol.Keys;

/// <summary>
/// A snapshot part or a page with keys. Each <see cref="KeyRow"/> follows its length (int32, little-endian). Each snapshot of a shard that
/// has had a key contains one, so that a version without keys refuses it.
/// </summary>
internal sealed record KeyPart(ReadOnlyMemory<byte> Bytes) : IShardPart
{
    /// <summary>The number of bytes that the encoding adds to a row.</summary>
    public const int BytesPerRow = sizeof(int);

    public static KeyPart Of(IReadOnlyList<KeyRow> rows)
    {
        var (bytes, at) = (new byte[rows.Sum(SizeOf)], 0);
        foreach (var row in rows)
            at += Write(row, bytes.AsSpan(at));
        return new KeyPart(bytes);
    }

    public static KeyPart Read(ReadOnlyMemory<byte> bytes)
    {
        for (var rest = bytes.Span; !rest.IsEmpty; rest = AfterFirst(rest))
        {
            if (rest.Length < BytesPerRow || BinaryPrimitives.ReadUInt32LittleEndian(rest) > rest.Length - BytesPerRow)
                throw ProtoReader.Malformed("the row of a key is truncated");
            KeyRow.Validate(First(rest));
        }

        return new KeyPart(bytes);
    }

    public static int SizeOf(KeyRow row) => BytesPerRow + row.Bytes.Length;

    /// <summary>Returns the bytes of the first of some encoded rows.</summary>
    public static ReadOnlySpan<byte> First(ReadOnlySpan<byte> rows) =>
        rows.Slice(BytesPerRow, BinaryPrimitives.ReadInt32LittleEndian(rows));

    public static ReadOnlySpan<byte> AfterFirst(ReadOnlySpan<byte> rows) => rows[(BytesPerRow + First(rows).Length)..];

    /// <summary>Encodes a row, and returns its size.</summary>
    public static int Write(KeyRow row, Span<byte> to)
    {
        BinaryPrimitives.WriteInt32LittleEndian(to, row.Bytes.Length);
        row.Bytes.CopyTo(to[BytesPerRow..]);
        return SizeOf(row);
    }

    public List<KeyRow> ToRows()
    {
        List<KeyRow> rows = [];
        for (var rest = Bytes.Span; !rest.IsEmpty; rest = AfterFirst(rest))
            rows.Add(new KeyRow(First(rest).ToArray()));
        return rows;
    }

    public byte[] Write() => Bytes.ToArray();
}
