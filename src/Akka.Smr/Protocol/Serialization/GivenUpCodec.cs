using System.Buffers.Binary;
using System.Text;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// An <see cref="EffectGivenUp"/> whose message is not written anew: <see cref="Mark"/>, the length of the reason (uint16, little-endian), the reason (UTF-8),
/// and the call's own <see cref="UserPayload"/>. The log holds it without that payload, which every replica has on its agenda: so it fits a command however
/// large the call is, and the message comes back by its own serializer.
/// </summary>
internal static class GivenUpCodec
{
    /// <summary>The first byte, among those of a <see cref="UserPayload"/>.</summary>
    public const byte Mark = 5;

    private const int HeadBytes = 1 + sizeof(ushort);

    /// <summary>As it enters the log, in at most so many bytes. A longer reason is cut.</summary>
    public static byte[] Write(string reason, int mostBytes)
    {
        var bytes = new byte[Math.Min(Math.Min(mostBytes, ushort.MaxValue), HeadBytes + Encoding.UTF8.GetByteCount(reason))];
        System.Text.Unicode.Utf8.FromUtf16(reason, bytes.AsSpan(HeadBytes), out _, out var written);
        bytes[0] = Mark;
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(1), (ushort)written);
        return bytes[..(HeadBytes + written)];
    }

    /// <summary>What the state machine is given for an answer: one of this form with the call's payload, any other as it is.</summary>
    public static ReadOnlyMemory<byte> Complete(ReadOnlyMemory<byte> answer, ReadOnlyMemory<byte> call) =>
        answer.Span is [Mark, ..] ? (byte[])[.. answer.Span, .. call.Span] : answer;

    /// <summary>Without the payload, as members read it when they are asked whether they can, its message is an empty text.</summary>
    public static EffectGivenUp Read(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload)
    {
        var end = payload.Length < HeadBytes ? HeadBytes : HeadBytes + BinaryPrimitives.ReadUInt16LittleEndian(payload.Span[1..]);
        if (end > payload.Length || payload.Span[end..] is [Mark, ..])
            throw new InvalidDataException("The payload ends too early, or holds another one of its kind.");
        var message = end < payload.Length ? UserPayload.Decode(serialization, payload[end..]) : null;
        return new EffectGivenUp(message ?? "", Encoding.UTF8.GetString(payload.Span[HeadBytes..end]));
    }
}
