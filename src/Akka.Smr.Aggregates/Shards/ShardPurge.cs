using System.Buffers.Binary;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Handles the copies of erased data that a shard keeps outside its aggregates and its feed.</summary>
internal static class ShardPurge
{
    // It is part of the replicated state, so it must never change.
    private const string RemovedReason = "A step was refused. Purge has removed the reason.";

    private static readonly byte[] TransactionReplyHead =
        UserPayload.HeadFor(AggregateSerializer.Id, TransactionMessageCodec.ReplyManifest);

    /// <summary>Runs <see cref="PurgeReplies"/>. A reply does not show which aggregates it describes, so it affects all.</summary>
    public static object? RedactReplies(StateMachineApi shard)
    {
        shard.RedactReplies(Redact);
        return null;
    }

    /// <summary>Answers <see cref="Protocol.CountOrphanedEffects"/>.</summary>
    public static long CountOrphanedEffects(StateMachineApi shard, AggregateStore store) => shard.Effects.LongCount(effect =>
    {
        var (id, createdAtIndex) = AggregateEnvelopeCodec.OwnerOf(effect.Message);
        return store.Find(id) is not { Exists: true } record || record.Metadata.CreatedAtIndex != createdAtIndex;
    });

    /// <summary>Returns a serialized reply without the application's data; empty if nothing else is left.</summary>
    public static ReadOnlyMemory<byte> Redact(ReadOnlyMemory<byte> reply)
    {
        // The first byte is the payload format, and the serializer's id follows it.
        var head = UserPayload.HeadOf(reply.Span);
        if (IsNull(reply.Span) || (head.Length > sizeof(int) && BinaryPrimitives.ReadInt32LittleEndian(head[1..]) == PlanSerializer.Id))
            return reply;
        if (head.IsEmpty || !head[1..].SequenceEqual(TransactionReplyHead.AsSpan(1)))
            return default;

        // An evicted reply would count as done, although it may record a refusal or an attempt without an outcome.
        var recorded = TransactionReplyCodec.Read(reply[head.Length..]);
        var redacted = recorded with
        {
            Detail = recorded.Status == ReplyStatus.Refused ? RemovedReason : recorded.Detail,
            Results = [.. recorded.Results.Select(static step => step.Reply.Length == 0 || IsNull(step.Reply) ? step : step.Purged())],
        };
        return (byte[])[.. head, .. TransactionReplyCodec.Write(redacted)];
    }

    private static bool IsNull(ReadOnlySpan<byte> payload) => payload.SequenceEqual(UserPayload.NullPayload);
}
