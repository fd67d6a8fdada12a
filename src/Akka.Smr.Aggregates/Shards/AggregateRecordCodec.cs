using System.Collections.Immutable;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Shards.Transactions;
using Akka.Smr.Extensibility;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Encodes an aggregate's record, for passivation and snapshots, as protocol buffers. See <c>AggregateRecord</c> in
/// <c>aggregates.proto</c>. A record with transactions starts with an impossible number of effects, so that a version without transactions
/// refuses it instead of ignoring its lock.
/// </summary>
internal sealed class AggregateRecordCodec
{
    private const int ExpectedHeaderBytes = 64;
    private const long TransactionsMarker = 1L << 32;
    private static readonly byte[] PreviousVersionMarker = [6 << 3, 1];

    private readonly AggregateDefinition _definition;
    private readonly EntityStateCodec _states;
    private readonly EntityStateCodec? _previousStates;

    public AggregateRecordCodec(
        Akka.Serialization.Serialization serialization, AggregateDefinition definition, StateMachineApi? shard = null)
    {
        _definition = definition;
        _states = new EntityStateCodec(serialization, definition.StateType, shard);
        _previousStates = definition.Upgrade is { } upgrade ? new EntityStateCodec(serialization, upgrade.OldState) : null;
    }

    /// <summary>Returns true while a replica of an earlier version may read the records.</summary>
    public Func<bool> MayHaveEarlierReplicas { get; init; } = static () => false;

    /// <summary>
    /// True if such a replica may have activated this version with its aggregates in memory. It then stores all converted states in the
    /// second format with its next snapshot, and so must this replica, however late it converts them.
    /// </summary>
    public bool ConvertsToSecondFormat { get; set; }

    /// <summary>Serializes a record. It throws like <see cref="EntityStateCodec.Encode"/>.</summary>
    public byte[] Write(AggregateRecord record)
    {
        if (record.Bytes is { } cached)
            return cached;

        var transactions = record.Transactions is { } open ? OpenTransactionsCodec.Write(open, Write) : [];
        var state = record.Exists || record.Transactions is null
            ? _states.Encode(record.State, record.OmitsMembers, omitsComparers: MayHaveEarlierReplicas())
            : [];
        var writer = new ProtoWriter(ExpectedHeaderBytes + state.Length + transactions.Length);
        writer.Int64(3, record.Transactions is null ? 0 : TransactionsMarker);
        writer.Int64(1, record.Sequence);
        writer.Int64(2, record.Metadata.CreatedAtIndex);
        writer.Int64(3, record.Metadata.PendingEffects);
        foreach (var timer in record.Metadata.Timers ?? [])
            writer.String(4, timer);
        writer.Bytes(5, state);
        writer.Int64(7, record.Metadata.LastImported);
        writer.Bool(8, record.Metadata.IsImporting);
        writer.Bytes(9, transactions);
        EventCodec.WriteOffset(ref writer, 10, record.LastEvent);
        writer.Int64(100, record.Metadata.Fork);
        writer.Int64(420, record.Metadata.Unpublished);
        writer.Int64(532, record.Metadata.SnapshotId);
        foreach (var timer in record.Metadata.UnstartedTimers ?? Enumerable.Empty<string>())
            writer.String(534, timer);
        writer.Fixed64(1130, record.Metadata.EventHash);
        return record.Bytes = writer.ToArray();
    }

    /// <summary>Returns the serialized size of a record's state; null if it cannot be serialized, which a snapshot reports.</summary>
    public int? MeasureState(AggregateRecord record)
    {
        try
        {
            return _states.EncodeWith(Feature.CommonTypes, record.State).Length;
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            return null;
        }
    }

    /// <inheritdoc cref="EntityStateCodec.FindInitialLoss" />
    public string? FindInitialLoss(Type aggregate) => _states.FindInitialLoss(_definition.Initial, aggregate);

    /// <summary>Marks a serialized record as written by the previous version.</summary>
    public static byte[] MarkAsPreviousVersion(ReadOnlySpan<byte> record) => [.. record, .. PreviousVersionMarker];

    /// <summary>Returns false for a serialized record that certainly needs no upgrade.</summary>
    public static bool MayBeOfPreviousVersion(ReadOnlySpan<byte> record) => record.EndsWith(PreviousVersionMarker);

    /// <summary>Returns a serialized record with its state upgraded to this version.</summary>
    public byte[] Upgrade(byte[] record) =>
        MayBeOfPreviousVersion(record) && Read(record) is { Bytes: null } upgraded ? Write(upgraded) : record;

    /// <summary>
    /// Converts a state of the previous version. Each replica does that on its own, and no result is logged before the aggregate's next
    /// event, so the conversion runs twice to reveal nondeterminism.
    /// </summary>
    /// <param name="old">Returns a new copy of the old state.</param>
    public object? Convert(Func<object?> old)
    {
        var converted = _definition.Upgrade!.Convert(old());
        return _states.WouldDiverge(converted, _definition.Upgrade.Convert(old()))
            ? throw new InvalidOperationException("Upgrade has returned two different results. It must depend only on the old state.")
            : converted;
    }

    /// <summary>
    /// Deserializes a record. Throws <see cref="UnreadableStateException"/> if this node cannot, although other nodes may. Exceptions from
    /// the user's upgrade propagate.
    /// </summary>
    /// <param name="bytes">The serialized record.</param>
    /// <param name="isStateWanted">False to skip the state, which is then null.</param>
    public AggregateRecord Read(byte[] bytes, bool isStateWanted = true)
    {
        var (sequence, metadata, state, isPreviousVersion) = (0L, default(AggregateMetadata), ReadOnlyMemory<byte>.Empty, false);
        ImmutableSortedSet<string>.Builder? timers = null;
        var transactions = ReadOnlyMemory<byte>.Empty;
        var lastEvent = default(ShardFeedOffset);
        var reader = new ProtoReader(bytes);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    sequence = reader.Count();
                    break;
                case 2:
                    metadata = metadata with { CreatedAtIndex = reader.Count() };
                    break;
                case 3:
                    // The count is negative after the reply to an effect that an import started.
                    metadata = metadata with { PendingEffects = ReadEffectCount(reader.Int64()) };
                    break;
                case 4:
                    (timers ??= ImmutableSortedSet.CreateBuilder<string>(StringComparer.Ordinal)).Add(reader.String());
                    break;
                case 5:
                    state = reader.Bytes();
                    break;
                case 6:
                    isPreviousVersion = reader.Bool();
                    break;
                case 7:
                    metadata = metadata with { LastImported = reader.Count() };
                    break;
                case 8:
                    metadata = metadata with { IsImporting = reader.Bool() };
                    break;
                case 9:
                    transactions = reader.Bytes();
                    break;
                case 10:
                    lastEvent = EventCodec.ReadOffset(reader.Message());
                    break;
                case 100:
                    metadata = metadata with { Fork = reader.Count() };
                    break;
                case 420:
                    metadata = metadata with { Unpublished = reader.Count() };
                    break;
                case 1130:
                    metadata = metadata with { EventHash = reader.Fixed64() };
                    break;
                case 532:
                    metadata = metadata with { SnapshotId = reader.Count() };
                    break;
                case 534:
                    metadata = metadata with { UnstartedTimers = AggregateMetadata.Add(metadata.UnstartedTimers, reader.String()) };
                    break;
            }
        }

        metadata = metadata with { Timers = timers?.ToImmutable() };
        var open = transactions.IsEmpty ? null : ReadTransactions(transactions, isPreviousVersion, isStateWanted);
        if (!isStateWanted || (open is not null && state.IsEmpty))
            return new AggregateRecord(sequence, metadata, null) { Transactions = open, LastEvent = lastEvent };
        if (isPreviousVersion && _previousStates is null)
            throw new UnreadableStateException(_definition.StateType, "it is of the previous version, and no Upgrade is declared");
        return isPreviousVersion
            ? new AggregateRecord(sequence, metadata, Convert(() => _previousStates!.Decode(state)))
            {
                Transactions = open,
                LastEvent = lastEvent,
                OmitsMembers = ConvertsToSecondFormat || MayHaveEarlierReplicas(),
            }
            : new AggregateRecord(sequence, metadata, _states.Decode(state))
            {
                Bytes = bytes,
                Transactions = open,
                LastEvent = lastEvent,
                OmitsMembers = UserPayload.OmitsMembers(state.Span),
            };
    }

    private OpenTransactions ReadTransactions(ReadOnlyMemory<byte> bytes, bool isPreviousVersion, bool isStateWanted) =>
        OpenTransactionsCodec.Read(
            bytes, staged => Read(isPreviousVersion ? MarkAsPreviousVersion(staged.Span) : staged.ToArray(), isStateWanted));

    private static int ReadEffectCount(long calls) => calls == TransactionsMarker ? 0 :
        calls is >= int.MinValue and <= int.MaxValue ? (int)calls : throw ProtoReader.Malformed($"{calls} open calls do not fit 32 bits");
}
