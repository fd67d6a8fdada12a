using System.Collections.Immutable;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// An aggregate as bytes, in memory and in snapshots, as protocol buffers:
/// <code>
/// message Life {
///   uint64 sequence = 1;
///   uint64 born = 2;
///   int64 calls = 3;
///   repeated string timers = 4;
///   bytes state = 5;               // a UserPayload
///   bool of_version_before = 6;    // the state is still to be upgraded
///   uint64 arrived = 7;            // of one that comes from another system
///   bool is_arriving = 8;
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
    /// The bytes of an aggregate. They take the place of its objects, so they are read back at once: throws <see cref="UnreadablePartException"/> if that can't
    /// be done, and what the state's serializer throws.
    /// </summary>
    public byte[] Write(AggregateRecord life)
    {
        if (life.Bytes is { } known)
            return known;

        // Nothing that belongs to a state is ever changed, so it need not be known what is shared in it: that would double its bytes.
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

    /// <summary>Marks the bytes of an aggregate as written by the version before.</summary>
    public static byte[] AsOfVersionBefore(ReadOnlySpan<byte> life) => [.. life, .. OfVersionBefore];

    /// <summary>The same bytes, with the state as this version has it.</summary>
    public byte[] Upgrade(byte[] life) => life.AsSpan().EndsWith(OfVersionBefore) && Read(life) is { Bytes: null } upgraded ? Write(upgraded) : life;

    /// <summary>
    /// Makes the aggregate again. Throws <see cref="UnreadableStateException"/> if this node can't: others may. What the user's upgrade throws passes through.
    /// </summary>
    /// <param name="bytes">What was written.</param>
    /// <param name="isStateWanted">False for who looks at everything but the state, which is null then.</param>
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
                    // Below zero after the answer to a call that a history has started.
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
