using System.Buffers.Binary;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The payload of <see cref="EntryKind.RestorePart"/>: either the next part of the backup from which a group is restored, or the marker
/// that resumes its suspended timers and effects.
/// </summary>
/// <param name="Offset">The offset of the part in the backup.</param>
/// <param name="At">The index that is to be restored; zero for the last.</param>
/// <param name="IsLast">True for the last part.</param>
/// <param name="Bytes">The content of the part.</param>
internal readonly record struct RestorePart(long Offset, long At, bool IsLast, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The overhead of a part, in addition to its content.</summary>
    public const int HeaderBytes = 1 + (2 * sizeof(long));

    private const byte More = 0;
    private const byte Last = 1;
    private const byte Resume = 2;

    /// <summary>The marker that resumes the timers and effects of a restored group.</summary>
    public static byte[] ResumeMarker { get; } = [Resume];

    public static bool IsResumeMarker(ReadOnlySpan<byte> payload) => payload is [Resume];

    public byte[] Encode()
    {
        var payload = new byte[HeaderBytes + Bytes.Length];
        payload[0] = IsLast ? Last : More;
        BinaryPrimitives.WriteInt64LittleEndian(payload.AsSpan(1), Offset);
        BinaryPrimitives.WriteInt64LittleEndian(payload.AsSpan(9), At);
        Bytes.CopyTo(payload.AsMemory(HeaderBytes));
        return payload;
    }

    public static bool TryDecode(ReadOnlyMemory<byte> payload, out RestorePart part)
    {
        part = default;
        if (payload.Length < HeaderBytes || payload.Span[0] > Last)
            return false;
        var bytes = payload.Span;
        part = new RestorePart(
            BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[9..]),
            bytes[0] == Last,
            payload[HeaderBytes..]);
        return part.Offset >= 0 && part.At >= 0;
    }
}
