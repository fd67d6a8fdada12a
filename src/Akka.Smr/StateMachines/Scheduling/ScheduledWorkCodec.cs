using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>
/// The binary format of scheduled work, in snapshots and in the digest. The order of items is the same on every replica, and all numbers
/// are little-endian.
/// </summary>
internal static class ScheduledWorkCodec
{
    private const byte Version = 1;

    // The first byte of the optional feed section, which precedes the rest.
    private const byte FeedTag = 2;

    // The first byte of the optional section for decisions, which precedes the feed section.
    private const byte DecisionsTag = 3;

    // Set in the 64 bits of an ordered effect's ordinal. Versions without Feature.OrderedEffects refuse such a number.
    private const long OrderedFlag = 1L << 32;

    public static void WriteDecisions(IBufferWriter<byte> destination, ReadOnlySpan<byte> saved)
    {
        destination.Write([DecisionsTag]);
        Write(destination, saved);
    }

    /// <summary>Reads the leading section for decisions and advances past it. Returns nothing if there is none.</summary>
    public static ReadOnlyMemory<byte> ReadDecisions(ref ReadOnlyMemory<byte> source)
    {
        if (source.IsEmpty || source.Span[0] != DecisionsTag)
            return default;
        source = source[1..];
        return ReadBytes(ref source);
    }

    public static void WriteFeed(IBufferWriter<byte> destination, FeedState feed)
    {
        destination.Write([FeedTag]);
        Write(destination, FeedCodec.Write(feed));
    }

    /// <summary>Reads the leading feed section and advances past it. Returns null if there is none.</summary>
    public static FeedState? ReadFeed(ref ReadOnlyMemory<byte> source)
    {
        if (source.IsEmpty || source.Span[0] != FeedTag)
            return null;
        source = source[1..];
        return FeedCodec.ReadState(ReadBytes(ref source));
    }

    public static void Write(
        bool isSuspended, TimerQueue timers, IReadOnlyCollection<PendingEffect> effects, IBufferWriter<byte> destination)
    {
        destination.Write([Version, isSuspended ? (byte)1 : (byte)0]);
        Write(destination, timers.Count);
        foreach (var timer in timers.ByDue)
            Write(destination, timer);
        Write(destination, effects.Count);
        foreach (var effect in effects)
            Write(destination, effect);
    }

    /// <summary>
    /// Reads timers and effects into empty collections, and returns whether the work is suspended. Throws
    /// <see cref="InvalidDataException"/> for invalid input.
    /// </summary>
    public static bool Read(ReadOnlyMemory<byte> source, TimerQueue timers, EffectTable effects)
    {
        if (source.Length < 2 || source.Span[0] != Version || source.Span[1] > 1)
            throw new InvalidDataException("The saved timers and effects have an unknown format version.");
        var rest = source[2..];
        for (var count = ReadLong(ref rest); count > 0; count--)
        {
            var (key, due, interval) = (Encoding.UTF8.GetString(ReadBytes(ref rest).Span), ReadLong(ref rest), ReadLong(ref rest));
            if (interval < 0 || timers.Put(new PendingTimer(key, due, interval, ReadId(ref rest), ReadBytes(ref rest))) is not null)
                throw new InvalidDataException("The saved timers contain a duplicate key or a negative interval.");
        }

        for (var count = ReadLong(ref rest); count > 0; count--)
        {
            var effect = ReadEffect(ref rest);
            if (effects.Find(effect.Id) is not null)
                throw new InvalidDataException("The saved effects contain a duplicate id.");
            effects.Add(effect);
        }

        return rest.IsEmpty
            ? source.Span[1] == 1
            : throw new InvalidDataException("The saved timers and effects are followed by unexpected bytes.");
    }

    public static void Write(IBufferWriter<byte> destination, PendingTimer timer)
    {
        Write(destination, Encoding.UTF8.GetBytes(timer.Key));
        Write(destination, timer.DueTicks);
        Write(destination, timer.IntervalTicks);
        Write(destination, timer.Id);
        Write(destination, timer.Command.Span);
    }

    public static void Write(IBufferWriter<byte> destination, PendingEffect effect)
    {
        Write(destination, effect.Id.Index);
        Write(destination, effect.Id.Ordinal + (effect.IsOrdered ? OrderedFlag : 0));
        Write(destination, effect.Message.Span);
    }

    public static void Write(IBufferWriter<byte> destination, ReadOnlySpan<byte> bytes)
    {
        Write(destination, bytes.Length);
        destination.Write(bytes);
    }

    private static void Write(IBufferWriter<byte> destination, WorkId id)
    {
        Write(destination, id.Index);
        Write(destination, id.Ordinal);
    }

    private static void Write(IBufferWriter<byte> destination, long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(destination.GetSpan(sizeof(long)), value);
        destination.Advance(sizeof(long));
    }

    private static PendingEffect ReadEffect(ref ReadOnlyMemory<byte> rest)
    {
        var (index, ordinal) = (ReadLong(ref rest), ReadLong(ref rest));
        var isOrdered = ordinal >= OrderedFlag;
        return new PendingEffect(IdOf(index, isOrdered ? ordinal - OrderedFlag : ordinal), ReadBytes(ref rest), isOrdered);
    }

    private static WorkId ReadId(ref ReadOnlyMemory<byte> rest) => IdOf(ReadLong(ref rest), ReadLong(ref rest));

    private static WorkId IdOf(long index, long ordinal) => ordinal is >= int.MinValue and <= int.MaxValue
        ? new WorkId(index, (int)ordinal)
        : throw new InvalidDataException($"A saved timer or effect has the ordinal {ordinal}, which does not fit 32 bits.");

    private static ReadOnlyMemory<byte> ReadBytes(ref ReadOnlyMemory<byte> rest)
    {
        var length = ReadLong(ref rest);
        if (length < 0 || length > rest.Length)
            throw new InvalidDataException("The saved timers and effects are truncated.");
        var bytes = rest[..(int)length];
        rest = rest[(int)length..];
        return bytes;
    }

    private static long ReadLong(ref ReadOnlyMemory<byte> rest)
    {
        if (rest.Length < sizeof(long))
            throw new InvalidDataException("The saved timers and effects are truncated.");
        var value = BinaryPrimitives.ReadInt64LittleEndian(rest.Span);
        rest = rest[sizeof(long)..];
        return value;
    }
}
