using System.Collections.Immutable;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Encodes an aggregate's record, for passivation and snapshots, as protocol buffers:
/// <code>
/// message AggregateRecord {
///   uint64 sequence = 1;
///   uint64 created_at_index = 2;
///   int64 pending_effects = 3;
///   repeated string timers = 4;
///   bytes state = 5;               // a UserPayload
///   bool of_version_before = 6;    // the state is still to be upgraded
///   uint64 last_imported = 7;      // of an imported aggregate
///   bool is_importing = 8;
/// }
/// </code>
/// </summary>
internal sealed class AggregateRecordCodec
{
    private const int ExpectedHead = 32;
    private static readonly byte[] OfVersionBefore = [6 << 3, 1];

    private readonly Akka.Serialization.Serialization _serialization;
    private readonly AggregateDefinition _definition;
    private readonly StateCodec _states;
    private readonly StateCodec? _statesBefore;

    public AggregateRecordCodec(Akka.Serialization.Serialization serialization, AggregateDefinition definition)
    {
        (_serialization, _definition) = (serialization, definition);
        _states = new StateCodec(serialization, definition.StateType);
        _statesBefore = definition.Upgrade is { } upgrade ? new StateCodec(serialization, upgrade.OldState) : null;
    }

    /// <summary>
    /// Serializes a record. The bytes replace the objects, so they are deserialized once as a check. Throws
    /// <see cref="UnreadablePartException"/> if that fails; exceptions from the state's serializer propagate.
    /// </summary>
    public byte[] Write(AggregateRecord life)
    {
        if (life.Bytes is { } known)
            return known;

        // States are immutable, so shared references need not be tracked. Tracking them would double the size.
        var state = UserPayload.Encode(_serialization, life.State, PayloadUse.Request, PayloadFormatVersion.Second);
        _states.Decode(state);
        var writer = new ProtoWriter(ExpectedHead + state.Length);
        writer.Int64(1, life.Sequence);
        writer.Int64(2, life.Metadata.Born);
        writer.Int64(3, life.Metadata.Calls);
        foreach (var timer in life.Metadata.Timers ?? [])
            writer.String(4, timer);
        writer.Bytes(5, state);
        writer.Int64(7, life.Metadata.Arrived);
        writer.Bool(8, life.Metadata.IsArriving);
        return life.Bytes = writer.ToArray();
    }

    /// <summary>Marks a serialized record as written by the previous version.</summary>
    public static byte[] AsOfVersionBefore(ReadOnlySpan<byte> life) => [.. life, .. OfVersionBefore];

    /// <summary>Returns a serialized record with its state upgraded to this version.</summary>
    public byte[] Upgrade(byte[] life) => life.AsSpan().EndsWith(OfVersionBefore) && Read(life) is { Bytes: null } upgraded ? Write(upgraded) : life;

    /// <summary>
    /// Deserializes a record. Throws <see cref="UnreadableStateException"/> if this node cannot, although other nodes may. Exceptions from
    /// the user's upgrade propagate.
    /// </summary>
    /// <param name="bytes">The serialized record.</param>
    /// <param name="isStateWanted">False to skip the state, which is then null.</param>
    public AggregateRecord Read(byte[] bytes, bool isStateWanted = true)
    {
        var (sequence, plans, state, isOfVersionBefore) = (0L, default(AggregateMetadata), ReadOnlyMemory<byte>.Empty, false);
        ImmutableSortedSet<string>.Builder? timers = null;
        var reader = new ProtoReader(bytes);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    sequence = reader.Count();
                    break;
                case 2:
                    plans = plans with { Born = reader.Count() };
                    break;
                case 3:
                    // The count is negative after the reply to an effect that an import started.
                    plans = plans with { Calls = ReadCalls(reader.Int64()) };
                    break;
                case 4:
                    (timers ??= ImmutableSortedSet.CreateBuilder<string>(StringComparer.Ordinal)).Add(reader.String());
                    break;
                case 5:
                    state = reader.Bytes();
                    break;
                case 6:
                    isOfVersionBefore = reader.Bool();
                    break;
                case 7:
                    plans = plans with { Arrived = reader.Count() };
                    break;
                case 8:
                    plans = plans with { IsArriving = reader.Bool() };
                    break;
            }
        }

        plans = plans with { Timers = timers?.ToImmutable() };
        if (!isStateWanted)
            return new AggregateRecord(sequence, plans, null);
        if (isOfVersionBefore && _statesBefore is null)
            throw new UnreadableStateException(new(_definition.StateType, "it is of the previous version, and no Upgrade is declared"));
        return isOfVersionBefore
            ? new AggregateRecord(sequence, plans, _definition.Upgrade!.Take(Decode(_statesBefore!, state)))
            : new AggregateRecord(sequence, plans, Decode(_states, state)) { Bytes = bytes };
    }

    private static int ReadCalls(long calls) =>
        calls is >= int.MinValue and <= int.MaxValue ? (int)calls : throw ProtoReader.Malformed($"{calls} open calls do not fit 32 bits");

    private static object? Decode(StateCodec codec, ReadOnlyMemory<byte> state)
    {
        try
        {
            return codec.Decode(state);
        }
        catch (UnreadablePartException unreadable)
        {
            throw new UnreadableStateException(unreadable);
        }
    }
}
