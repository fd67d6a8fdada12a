using Akka.Smr.Protocol.Records;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the high-water marks of groups that share a storage.</summary>
internal static class HighWaterMarkCodec
{
    public static byte[] Write(MarkList list) =>
        new Proto.MarkList
        {
            Marks = { list.Marks.Select(static mark => new Proto.ListedMark { Id = mark.Id, Number = (ulong)mark.Number }) }
        }.ToByteArray();

    public static MarkList Read(ReadOnlyMemory<byte> bytes) =>
        new([.. Proto.MarkList.Parser.Read(bytes).Marks.Select(static mark => new ListedMark(mark.Id, ProtoMessages.Count(mark.Number)))]);
}
