using System.Buffers.Binary;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The payload of <see cref="EntryKind.RestorePart"/>: the next part of the backup that a group is founded from, or the word that what rests since
/// then may go on.
/// </summary>
/// <param name="Offset">Where the part stands in the backup.</param>
/// <param name="At">The index that is to be restored; zero for the last.</param>
/// <param name="IsLast">Whether the backup ends with it.</param>
/// <param name="Bytes">It.</param>
internal readonly record struct RestorePart(long Offset, long At, bool IsLast, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>What a part costs beside its bytes.</summary>
    public const int HeaderBytes = 1 + (2 * sizeof(long));

    private const byte More = 0;
    private const byte Last = 1;
    private const byte Release = 2;

    /// <summary>The word that timers and calls of a restored group may go on.</summary>
    public static byte[] ReleaseAgenda { get; } = [Release];

    public static bool IsRelease(ReadOnlySpan<byte> payload) => payload is [Release];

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
        part = new RestorePart(BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[9..]), bytes[0] == Last, payload[HeaderBytes..]);
        return part.Offset >= 0 && part.At >= 0;
    }
}
