using System.Buffers.Binary;
using System.Text;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Values.Payloads;

/// <summary>
/// Encodes an <see cref="EffectGivenUp"/> without serializing its message again. The format is <see cref="FormatByte"/>, the length of the
/// reason (uint16, little-endian), the reason (UTF-8), and the effect's original <see cref="UserPayload"/>. The log entry omits that
/// payload, which every replica has in its scheduled work. So the entry fits in a command however large the effect is, and the message is
/// deserialized by its own serializer.
/// </summary>
internal static class GivenUpCodec
{
    /// <summary>The format byte, distinct from the others that start a <see cref="UserPayload"/>.</summary>
    public const byte FormatByte = 5;

    private const int HeadBytes = 1 + sizeof(ushort);

    /// <summary>Encodes the log entry's form, without the payload. The reason is truncated to fit the size limit.</summary>
    public static byte[] Write(string reason, int maxBytes)
    {
        var bytes = new byte[Math.Min(Math.Min(maxBytes, ushort.MaxValue), HeadBytes + Encoding.UTF8.GetByteCount(reason))];
        System.Text.Unicode.Utf8.FromUtf16(reason, bytes.AsSpan(HeadBytes), out _, out var written);
        bytes[0] = FormatByte;
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(1), (ushort)written);
        return bytes[..(HeadBytes + written)];
    }

    /// <summary>
    /// Returns the bytes that the state machine receives for an effect's result: appends the effect's payload to a result in this format,
    /// and returns any other result unchanged.
    /// </summary>
    public static ReadOnlyMemory<byte> Complete(ReadOnlyMemory<byte> answer, ReadOnlyMemory<byte> call) =>
        answer.Span is [FormatByte, ..] ? (byte[])[.. answer.Span, .. call.Span] : answer;

    /// <summary>
    /// Decodes the command. If the payload is absent, as during the check that members support the command, the message is an empty string.
    /// </summary>
    public static EffectGivenUp Read(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload)
    {
        var end = payload.Length < HeadBytes ? HeadBytes : HeadBytes + BinaryPrimitives.ReadUInt16LittleEndian(payload.Span[1..]);
        if (end > payload.Length || payload.Span[end..] is [FormatByte, ..])
            throw new InvalidDataException("The EffectGivenUp payload is truncated, or contains another EffectGivenUp.");
        var message = end < payload.Length ? UserPayload.Decode(serialization, payload[end..]) : null;
        return new EffectGivenUp(message ?? "", Encoding.UTF8.GetString(payload.Span[HeadBytes..end]));
    }
}
