using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Akka.Smr.Byzantine.Consensus;

/// <summary>A SHA-256 hash. In a vote, the default value is the paper's nil.</summary>
internal readonly record struct Hash(UInt128 High, UInt128 Low)
{
    public const int Length = SHA256.HashSizeInBytes;

    public static Hash Nil => default;

    public static Hash Of(ReadOnlySpan<byte> content) => Read(SHA256.HashData(content));

    public static Hash Read(ReadOnlySpan<byte> bytes) => bytes.Length == Length
        ? new(BinaryPrimitives.ReadUInt128BigEndian(bytes), BinaryPrimitives.ReadUInt128BigEndian(bytes[(Length / 2)..]))
        : throw new InvalidDataException($"A hash must have {Length} bytes, but has {bytes.Length}.");

    public byte[] ToArray()
    {
        var bytes = new byte[Length];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, High);
        BinaryPrimitives.WriteUInt128BigEndian(bytes.AsSpan(Length / 2), Low);
        return bytes;
    }

    public override string ToString() => Convert.ToHexStringLower(ToArray());
}
