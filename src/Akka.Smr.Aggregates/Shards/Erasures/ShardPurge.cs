using System.Buffers.Binary;
using System.Text;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Aggregates.Shards.Keys;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Shards.Erasures;

/// <summary>Handles the copies of erased data that a shard keeps outside its aggregates and its feed.</summary>
internal static class ShardPurge
{
    // These determine the replicated state, so they must never change.
    private const int KeysPerStep = 2048;
    private const string RemovedReason = "It was refused. Purge has removed the reason.";

    private static readonly byte[] TransactionReplyHead =
        UserPayload.HeadFor(AggregateSerializer.Id, TransactionMessageCodec.ReplyManifest);

    /// <summary>Runs <see cref="PurgeReplies"/>. The sessions come last, because a retry copies a key's outcome into one.</summary>
    public static string? RedactReplies(PurgeReplies command, StateMachineApi shard, ShardKeys keys)
    {
        var erased = command.Erased.ToHashSet();
        var keepsKinds = shard.Has(Feature.TypedCalls);
        var hasIssuedKeys = shard.Has(Feature.IssuedKeys);
        foreach (var (count, row) in keys.Scan(Enumerable.Range(0, Slices.Count), KeyRow.At(command.From)).Index())
        {
            if (count == KeysPerStep)
                return row.Cursor;
            if (row.Kind != KeyRowKind.Key || KeyEntry.Read(row.Body) is not { Subjects: { } subjects } entry || !erased.Overlaps(subjects))
                continue;

            // Version 2.0.0 drops the reader.
            var redacted = entry with { Subjects = null, Reader = hasIssuedKeys ? entry.Reader : 0 };
            keys.Put(row.WithBody((redacted with { Outcome = RedactOutcome(entry.Outcome, keepsKinds) }).Write()));

            // A decision in flight may renew the key with a copy of its reply.
            if (hasIssuedKeys)
                shard.InvalidateDecisions();
        }

        shard.InvalidateDecisions();
        shard.RedactReplies(name => MayConcern(Encoding.UTF8.GetString(name), command.Region, erased), reply => Redact(reply, keepsKinds));
        return null;
    }

    /// <summary>Answers <see cref="Protocol.CountOrphanedEffects"/>.</summary>
    public static long CountOrphanedEffects(CountOrphanedEffects query, StateMachineApi shard, AggregateStore store)
    {
        if (query.Targets is { } targets)
            return new CountCalls(targets).In(KeptMessages(shard));
        if (query is { Region: { } region, Erased: not null })
        {
            var erased = query.Erased.ToHashSet();
            var owners = query.OnlyCalls
                ? StoredCalls.EndedCallers(shard).Concat(FailedWorkKeeper.EndedOwnersOfRefusals(shard, store))
                : FailedWorkKeeper.EndedOwners(shard, store);
            return owners.LongCount(id => erased.Contains(RequestKey.SubjectOf(region, id)));
        }

        return shard.Effects.LongCount(effect =>
        {
            var (id, createdAtIndex) = AggregateEnvelopeCodec.OwnerOf(effect.Message);
            return store.Peek(id) is not { Exists: true } record || record.Metadata.CreatedAtIndex != createdAtIndex;
        });
    }

    /// <summary>Returns a serialized reply without the application's data; empty if nothing else is left.</summary>
    public static ReadOnlyMemory<byte> Redact(ReadOnlyMemory<byte> reply, bool keepsKinds)
    {
        // The first byte is the payload format, and the serializer's id follows it.
        var head = UserPayload.HeadOf(reply.Span);
        if (IsNull(reply.Span) || (head.Length > sizeof(int) && BinaryPrimitives.ReadInt32LittleEndian(head[1..]) == PlanSerializer.Id))
            return reply;
        if (head.IsEmpty || !head[1..].SequenceEqual(TransactionReplyHead.AsSpan(1)))
            return default;

        // An evicted reply would count as done, although it may record a refusal or an attempt without an outcome.
        return (byte[])[.. head, .. RedactOutcome(reply[head.Length..], keepsKinds)];
    }

    /// <summary>Returns the messages of the pending effects, and of the work that is retried or set aside.</summary>
    private static IEnumerable<ReadOnlyMemory<byte>> KeptMessages(StateMachineApi shard) =>
        shard.Effects.Select(static effect => effect.Message).Concat(FailedWorkKeeper.AllWork(shard))
            .Select(static envelope => AggregateEnvelopeCodec.Find(envelope, field: 2));

    /// <summary>The session of a proxy, and that of a transaction of version 1.1.0, do not show which aggregates have replied.</summary>
    private static bool MayConcern(string session, string region, HashSet<ulong> erased) =>
        session.Length == 0 || session.Contains(RequestKey.NumberSeparator, StringComparison.Ordinal)
        || SessionNames.IdsIn(session).Any(id => erased.Contains(RequestKey.SubjectOf(region, id)));

    /// <summary>Version 1.3.0 drops the whole cause of a refusal, so only a shard without that version keeps its kind.</summary>
    private static byte[] RedactOutcome(ReadOnlyMemory<byte> outcome, bool keepsKinds)
    {
        var recorded = TransactionReplyCodec.Read(outcome);
        return TransactionReplyCodec.Write(recorded with
        {
            Detail = recorded.Status == ReplyStatus.Refused ? RemovedReason : recorded.Detail,
            Cause = keepsKinds ? FailureCause.KindOnly(recorded.Cause) : null,

            // Version 2.0.0 drops this field, and all replicas must write the same bytes.
            Position = null,
            Results = [.. recorded.Results.Select(static step => step.Reply.Length == 0 || IsNull(step.Reply) ? step : step.Purged())],
        });
    }

    private static bool IsNull(ReadOnlySpan<byte> payload) => payload.SequenceEqual(UserPayload.NullPayload);
}
