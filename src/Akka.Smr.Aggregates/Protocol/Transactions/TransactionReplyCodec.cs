using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Aggregates.Protocol.Transactions;

/// <summary>Encodes a <see cref="TransactionReply"/> as protocol buffers. See <c>TransactionReply</c> in <c>aggregates.proto</c>.</summary>
internal static class TransactionReplyCodec
{
    private const int ExpectedBytes = 256;

    public static byte[] Write(TransactionReply reply)
    {
        var writer = new ProtoWriter(ExpectedBytes);
        writer.Int64(1, (int)reply.Status);
        TransactionFields.Write(ref writer, 2, reply.Attempt);
        writer.Fixed64(3, reply.Stamp);
        writer.Int64(4, reply.Shard);
        TransactionFields.Write(ref writer, 5, reply.Results);
        writer.Bool(6, reply.HasChanges);
        TransactionFields.Write(ref writer, 7, reply.Tickets);
        if (reply.Step is { } step)
            writer.Present(8, (ulong)step);
        writer.String(9, reply.Detail);
        writer.Fixed64(10, reply.Fence);
        writer.Int64(11, reply.Fingerprint);
        writer.Int64(330, (int)reply.Verdict);
        TransactionFields.WriteContent(ref writer, 421, reply.Content);
        writer.Bytes(1100, reply.Cause);
        GroupPositionCodec.Write(ref writer, reply.Position);
        return writer.ToArray();
    }

    public static TransactionReply Read(ReadOnlyMemory<byte> bytes)
    {
        var (results, tickets) = (new List<StepResult>(), new List<Ticket>());
        var reply = new TransactionReply(ReplyStatus.Done) { Results = results, Tickets = tickets };
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            if (reader.Field == 5)
                results.Add(TransactionFields.ReadResult(reader.Message()));
            else if (reader.Field == 7)
                tickets.Add(TransactionFields.ReadTicket(reader.Message()));
            else
                reply = ReadField(ref reader, reply);
        }

        return reply.Status == ReplyStatus.Unavailable
            ? reply with { Code = ErrorTextAdapter.CodeOfUnavailableShard(reply.Detail) }
            : reply;
    }

    private static TransactionReply ReadField(ref ProtoReader reader, TransactionReply reply) => reader.Field switch
    {
        1 => reply with { Status = (ReplyStatus)reader.Small((int)ReplyStatus.Unavailable) },
        2 => reply with { Attempt = TransactionFields.ReadAttempt(reader.Message()).Attempt },
        3 => reply with { Stamp = TransactionFields.ReadStamp(ref reader) },
        4 => reply with { Shard = reader.Small(int.MaxValue) },
        6 => reply with { HasChanges = reader.Bool() },
        8 => reply with { Step = reader.Small(int.MaxValue) },
        9 => reply with { Detail = reader.String() },
        10 => reply with { Fence = TransactionFields.ReadStamp(ref reader) },
        11 => reply with { Fingerprint = reader.Int64() },
        330 => reply with { Verdict = (KeyVerdict)reader.Small((int)KeyVerdict.WasKey) },
        421 => reply with { Content = TransactionFields.ReadContent(reader.Bytes()) },
        1100 => reply with { Cause = reader.Bytes().ToArray() },
        GroupPositionCodec.Field => reply with { Position = GroupPositionCodec.Read(reader.Message()) },
        _ => reply,
    };
}
