using Akka.Smr.Protocol.Messages;
using Akka.Smr.Values.Marks;
using Google.Protobuf;
using static Akka.Smr.Protocol.Serialization.ProtoMessages;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes queries on historical states.</summary>
internal static class HistoricalQueryCodec
{
    public static byte[] Write(PastQuery query)
    {
        var message = new Proto.PastQuery
        {
            Id = query.Request.Id,
            Query = UnsafeByteOperations.UnsafeWrap(query.Request.Payload),
            Index = (ulong)query.At.Index,
            Mark = UnsafeByteOperations.UnsafeWrap(query.Request.Mark.Bytes),
        };
        if (query.At.Time is { } time)
            message.UtcTicks = time.UtcTicks;
        return message.ToByteArray();
    }

    public static PastQuery Read(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.PastQuery.Parser.Read(bytes);
        var at = message.HasUtcTicks ? new StateAt(new DateTimeOffset(message.UtcTicks, TimeSpan.Zero)) : new StateAt(Count(message.Index));
        return new PastQuery(new Request(message.Id, default, message.Query.Memory) { Mark = new RequestMark(message.Mark.Memory) }, at);
    }
}
