using System.Buffers.Binary;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Aggregates.Protocol.Keys;

/// <summary>The content of a <see cref="KeyRow"/>. The values are stored.</summary>
internal enum KeyRowKind : byte
{
    /// <summary>The claim or outcome of a key.</summary>
    Key = 0,

    /// <summary>The numbers of a session whose claims have expired.</summary>
    Session = 1,

    /// <summary>The counters of a slice. Its id is zero.</summary>
    Summary = 2,

    /// <summary>Further expired numbers of a session. It has a part of the session's id instead of an expiry.</summary>
    Numbers = 3,
}

/// <summary>
/// A row of a shard's keys, with the same bytes in memory, in the log, in snapshots and in handovers. Its position consists of the slice (2
/// bytes), the kind (1), the expiry in the slice's cluster time (8) and the id (16). All are big-endian, so rows sort by their bytes.
/// </summary>
internal readonly record struct KeyRow(byte[] Bytes) : IComparable<KeyRow>
{
    public const int PositionBytes = IdOffset + RequestKey.IdBytes;

    private const int KindOffset = sizeof(ushort);
    private const int ExpiryOffset = KindOffset + 1;
    private const int IdOffset = ExpiryOffset + sizeof(long);

    public KeyRow(int slice, KeyRowKind kind, long expiresAt, UInt128 id, ReadOnlySpan<byte> body)
        : this(new byte[PositionBytes + body.Length])
    {
        BinaryPrimitives.WriteUInt16BigEndian(Bytes, (ushort)slice);
        Bytes[KindOffset] = (byte)kind;
        BinaryPrimitives.WriteInt64BigEndian(Bytes.AsSpan(ExpiryOffset), expiresAt);
        BinaryPrimitives.WriteUInt128BigEndian(Bytes.AsSpan(IdOffset), id);
        body.CopyTo(Bytes.AsSpan(PositionBytes));
    }

    public int Slice => BinaryPrimitives.ReadUInt16BigEndian(Bytes);

    public KeyRowKind Kind => (KeyRowKind)Bytes[KindOffset];

    public long ExpiresAt => BinaryPrimitives.ReadInt64BigEndian(Bytes.AsSpan(ExpiryOffset));

    public UInt128 Id => BinaryPrimitives.ReadUInt128BigEndian(Bytes.AsSpan(IdOffset));

    public ReadOnlySpan<byte> Position => Bytes.AsSpan(0, PositionBytes);

    public ReadOnlyMemory<byte> Body => Bytes.AsMemory(PositionBytes);

    /// <summary>The position as text, for a scan that a later message continues.</summary>
    public string Cursor => Convert.ToHexString(Position);

    /// <summary>Returns a position at or before all rows of a slice with this kind and expiry.</summary>
    public static KeyRow StartOf(int slice, KeyRowKind kind = KeyRowKind.Key, long expiresAt = 0) => new(slice, kind, expiresAt, 0, []);

    /// <summary>Returns the position for a <see cref="Cursor"/>. An empty one precedes all rows.</summary>
    public static KeyRow At(string cursor) => cursor.Length == 0 ? StartOf(0) : Read(Convert.FromHexString(cursor));

    public static KeyRow Read(ReadOnlyMemory<byte> bytes)
    {
        Validate(bytes.Span);
        return new KeyRow(bytes.ToArray());
    }

    public static void Validate(ReadOnlySpan<byte> row)
    {
        if (row.Length < PositionBytes || BinaryPrimitives.ReadUInt16BigEndian(row) >= Slices.Count
            || (KeyRowKind)row[KindOffset] > KeyRowKind.Numbers)
            throw ProtoReader.Malformed("the row of a key has no valid position");
    }

    public KeyRow WithBody(ReadOnlySpan<byte> body) => new([.. Position, .. body]);

    public int CompareTo(KeyRow other) => Position.SequenceCompareTo(other.Position);
}
