using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Shards.Keys;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Tests.Schemas;

/// <summary>The position of a call in a reply, and after a change. The codecs of changes skip it, as version 2.0.0 does.</summary>
internal static class PositionSamples
{
    public const string Json = "{ 'group': 'g', 'is_actor': true, 'fork': 2, 'index': 3 }";

    public static GroupPosition Position { get; } = new("g", IsActor: true, Fork: 2, Index: 3);

    public static IEnumerable<CodecSample> All()
    {
        yield return CodecSample.Of(
            "TransactionReply", new TransactionReply(ReplyStatus.Done) { Position = Position }, TransactionReplyCodec.Write,
            static bytes => TransactionReplyCodec.Read(bytes), $"'attempt': {{}}, 'position': {Json}");
        yield return After("AggregateChange", [], static bytes => AggregateChange.Decode(bytes).Encode(), "");
        yield return After(
            "KeyChange", new KeyChange([], 0, 0, default).Encode(), static bytes => KeyChange.Decode(bytes).Encode(), "'marker': 126, ");
    }

    private static CodecSample After(string message, byte[] change, Func<byte[], byte[]> rewrite, string fields) => new(
        message, GroupPositionCodec.Append(change, Position),
        bytes => GroupPositionCodec.Append(rewrite(bytes), GroupPositionCodec.Find(bytes)!), $"{fields}'cause': {Json}");
}
