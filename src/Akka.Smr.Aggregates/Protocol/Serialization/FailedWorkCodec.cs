using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>
/// The payload of an <see cref="AggregateTimer"/> with the record of its failures. It leaves the user's message serialized. See
/// <c>AggregateEnvelope</c> in <c>aggregates.proto</c>.
/// </summary>
internal sealed record FailedWorkCodec
{
    private const int ExpectedHeaderBytes = 512;

    private static readonly byte[] TimerHead = UserPayload.HeadFor(AggregateSerializer.Id, AggregateSerializer.Timer);

    public string Id { get; init; } = "";

    /// <summary>The key under which the work is retried.</summary>
    public string Key { get; init; } = "";

    public ReadOnlyMemory<byte> Message { get; init; }

    /// <summary>The serialized <see cref="CallMetadata"/>.</summary>
    public ReadOnlyMemory<byte> Metadata { get; init; }

    /// <summary>The number of failures so far.</summary>
    public int Attempts { get; init; }

    public string MessageType { get; init; } = "";

    public string Failure { get; init; } = "";

    public long FailedAtTicks { get; init; }

    /// <summary>Reads the payload of any <see cref="AggregateEnvelope"/>.</summary>
    public static FailedWorkCodec Read(ReadOnlyMemory<byte> payload)
    {
        var work = new FailedWorkCodec();
        for (var reader = new ProtoReader(payload[UserPayload.HeadOf(payload.Span).Length..]); reader.Next();)
        {
            work = reader.Field switch
            {
                1 => work with { Id = reader.String() },
                2 => work with { Message = reader.Bytes() },
                3 => work with { Key = reader.String() },
                1030 => work with { Attempts = reader.Small(int.MaxValue) },
                1031 => work with { MessageType = reader.String() },
                1032 => work with { Failure = reader.String() },
                1033 => work with { FailedAtTicks = (long)reader.Fixed64() },
                CallMetadata.Field => work with { Metadata = reader.Bytes() },
                _ => work,
            };
        }

        return work;
    }

    public byte[] Write()
    {
        var writer = new ProtoWriter(ExpectedHeaderBytes + Message.Length);
        writer.String(1, Id);
        writer.Bytes(2, Message.Span);
        writer.String(3, Key);
        writer.Int64(1030, Attempts);
        writer.String(1031, MessageType);
        writer.String(1032, Failure);
        writer.Fixed64(1033, FailedAtTicks);
        writer.Bytes(CallMetadata.Field, Metadata.Span);
        return [.. TimerHead, .. writer.ToArray()];
    }
}
