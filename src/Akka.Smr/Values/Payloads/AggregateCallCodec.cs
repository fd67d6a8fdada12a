using System.Buffers.Binary;
using Akka.Smr.Calls;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Values.Payloads;

/// <summary>
/// Encodes an <see cref="AggregateCall"/> and its <see cref="CommandAnswered"/>, so that the user's objects inside them keep their own
/// serializers. Both have a format byte, the length of a header (int32, little-endian), that header, and the content as a
/// <see cref="UserPayload"/>. The content is the command of a call, and the reply or the refusal's value of an answer. See
/// <c>AggregateCallHeader</c> in <c>aggregates.proto</c>.
/// </summary>
[ExtensionApi]
internal static class AggregateCallCodec
{
    private const byte OfCall = 7;
    private const byte OfAnswer = 8;
    private const int HeadBytes = 1 + sizeof(int);
    private const int ExpectedHeaderBytes = 256;

    public static bool IsOne(ReadOnlySpan<byte> payload) => payload is [OfCall or OfAnswer, ..];

    public static bool IsCall(ReadOnlySpan<byte> payload) => payload is [OfCall, ..];

    /// <summary>Returns the aggregate that a call addresses, without deserializing its command; null for any other payload.</summary>
    public static (string Region, string Id)? TargetOf(ReadOnlyMemory<byte> payload) =>
        IsCall(payload.Span) && HeaderOf(payload) is { } header ? (header.Region, header.Id) : null;

    /// <summary>Returns true for the answer to a call that was refused. It deserializes none of the user's objects.</summary>
    public static bool IsRefusal(ReadOnlyMemory<byte> payload) => HeaderOf(payload) is { Refusal: not null };

    public static byte[] Write(Akka.Serialization.Serialization serialization, AggregateCall call, in PayloadRules rules)
    {
        var command = UserPayload.Encode(serialization, call.Command, rules);
        var header = new ProtoWriter(ExpectedHeaderBytes);
        header.String(1, call.Region);
        header.String(2, call.Id);
        return Join(OfCall, header.ToArray(), command);
    }

    public static byte[] Write(Akka.Serialization.Serialization serialization, CommandAnswered answer, in PayloadRules rules)
    {
        var command = UserPayload.Encode(serialization, answer.Command, rules);
        var content = UserPayload.Encode(serialization, answer.Content, rules);
        var header = new ProtoWriter(ExpectedHeaderBytes + command.Length);
        header.String(1, answer.Region);
        header.String(2, answer.Id);
        header.Bytes(3, command);
        header.String(4, answer.Refusal, keepEmpty: true);
        header.String(5, answer.ValueLoss, keepEmpty: true);
        return Join(OfAnswer, header.ToArray(), content);
    }

    public static object Read(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload)
    {
        var start = StartOfContent(payload.Span);
        if (start == 0)
            throw new InvalidDataException("The payload of a call to an aggregate, or of its answer, is truncated.");
        var header = ReadHeader(payload[HeadBytes..start]);
        if (payload.Span[0] == OfCall)
            return new AggregateCall(header.Region, header.Id, ReadCommand(serialization, payload[start..]));

        var answer = new CommandAnswered(header.Region, header.Id, ReadCommand(serialization, header.Command));
        var content = UserPayload.Decode(serialization, payload[start..]);
        return header.Refusal is null
            ? answer with { Value = content, ValueLoss = header.ValueLoss }
            : answer with { Refusal = header.Refusal, RefusalValue = content };
    }

    /// <summary>Returns the offset of the content in a call or an answer; zero for any other payload.</summary>
    public static int StartOfContent(ReadOnlySpan<byte> payload)
    {
        if (payload.Length < HeadBytes || !IsOne(payload))
            return 0;
        var start = HeadBytes + (long)BinaryPrimitives.ReadUInt32LittleEndian(payload[1..]);
        return start < payload.Length ? (int)start : 0;
    }

    /// <summary>Like <see cref="TargetOf"/>, also for the answer to a call.</summary>
    public static (string Region, string Id)? TargetOfCallOrAnswer(ReadOnlyMemory<byte> payload) =>
        HeaderOf(payload) is { } header ? (header.Region, header.Id) : null;

    /// <summary>Returns a hash of the user's types in an answer. Older code may be able to read one answer, but not another.</summary>
    public static ulong VariantOf(CommandAnswered answer) => Fnv.Hash64($"{answer.Command.GetType()} {answer.Content?.GetType()}");

    private static byte[] Join(byte format, byte[] header, byte[] content)
    {
        byte[] payload = [format, 0, 0, 0, 0, .. header, .. content];
        BinaryPrimitives.WriteInt32LittleEndian(payload.AsSpan(1), header.Length);
        return payload;
    }

    private static object ReadCommand(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload) =>
        UserPayload.Decode(serialization, payload) ?? throw new InvalidDataException("The call to an aggregate has no command.");

    private static Header? HeaderOf(ReadOnlyMemory<byte> payload) =>
        StartOfContent(payload.Span) is > 0 and var start ? ReadHeader(payload[HeadBytes..start]) : null;

    private static Header ReadHeader(ReadOnlyMemory<byte> bytes)
    {
        var header = new Header("", "", default, null, null);
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            header = reader.Field switch
            {
                1 => header with { Region = reader.String() },
                2 => header with { Id = reader.String() },
                3 => header with { Command = reader.Bytes() },
                4 => header with { Refusal = reader.String() },
                5 => header with { ValueLoss = reader.String() },
                _ => header,
            };
        }

        return header;
    }

    private readonly record struct Header(string Region, string Id, ReadOnlyMemory<byte> Command, string? Refusal, string? ValueLoss);
}
