using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Akka.Smr.Raft.Sessions;

/// <summary>
/// The binary format of a session table: the sessions in order of activity, then all replies and the expired names in order of age. These
/// orders are the same on every replica and are preserved on reading. Earlier versions did not record the age of replies and are rejected,
/// because replicas that guessed it would evict different replies.
/// </summary>
internal static class SessionCodec
{
    private const byte Version = 3;

    // The senders, followed by a table of version 3. It is written only after a stamped command, which no older reader can pass.
    private const byte VersionWithSenders = 4;

    // The largest window that a group can be configured with. A session needs a byte for each number up to an evicted reply's.
    private const int MaxWindowCommands = 65_536;

    public static void WriteSenders(SenderTable senders, IBufferWriter<byte> destination)
    {
        if (!senders.WasUsed)
            return;
        destination.Write([VersionWithSenders]);
        senders.Write(destination);
    }

    /// <summary>Reads the senders, if there are any, and returns the remaining bytes.</summary>
    public static ReadOnlySpan<byte> ReadSenders(ReadOnlySpan<byte> source, SenderTable senders)
    {
        if (source is not [VersionWithSenders, .. var rest])
            return source;
        senders.Read(ref rest);
        return rest;
    }

    public static void Write(
        IReadOnlyCollection<Session> sessions,
        IReadOnlyCollection<RecordedReply> replies,
        IReadOnlyCollection<UInt128> expired,
        IBufferWriter<byte> destination)
    {
        destination.Write([Version]);
        WriteLong(destination, sessions.Count);
        foreach (var session in sessions)
        {
            WriteLong(destination, session.Id);
            WriteBytes(destination, Encoding.ASCII.GetBytes(session.Name));
            WriteLong(destination, session.LowWater);
            WriteLong(destination, session.ActiveAtTicks);
            WriteBytes(destination, session.EvictedOutcomeBytes);
        }

        WriteLong(destination, replies.Count);
        foreach (var reply in replies)
        {
            WriteLong(destination, reply.Session.Id);
            WriteLong(destination, reply.Sequence);
            destination.Write([(byte)reply.Outcome]);
            WriteBytes(destination, reply.Bytes.Span);
        }

        WriteLong(destination, expired.Count);
        foreach (var hash in expired)
        {
            WriteLong(destination, (long)(ulong)hash);
            WriteLong(destination, (long)(ulong)(hash >> 64));
        }
    }

    /// <summary>Reads a table. Fills the given empty collections of replies and names, and returns the sessions.</summary>
    public static List<Session> Read(ReadOnlySpan<byte> source, RecordedReplies replies, ExpiredNames expired)
    {
        if (source.IsEmpty || source[0] != Version)
            throw new InvalidDataException("The session table has an unknown version.");
        var rest = source[1..];
        var sessions = new List<Session>();
        var byId = new Dictionary<long, Session>();
        var names = new HashSet<string>(StringComparer.Ordinal);
        for (var count = ReadLong(ref rest); count > 0; count--)
        {
            var session = ReadSession(ref rest, replies);
            if (!byId.TryAdd(session.Id, session) || (session.Name.Length > 0 && !names.Add(session.Name)))
                throw new InvalidDataException("The session table contains a duplicate session.");
            sessions.Add(session);
        }

        for (var count = ReadLong(ref rest); count > 0; count--)
            replies.Add(ReadReply(ref rest, byId));
        for (var count = ReadLong(ref rest); count > 0; count--)
        {
            var lower = (ulong)ReadLong(ref rest);
            expired.Add(new UInt128((ulong)ReadLong(ref rest), lower));
        }

        return rest.IsEmpty ? sessions : throw new InvalidDataException("The session table has unexpected bytes after its end.");
    }

    private static Session ReadSession(ref ReadOnlySpan<byte> rest, RecordedReplies replies)
    {
        var session = new Session(ReadLong(ref rest), Encoding.ASCII.GetString(ReadBytes(ref rest)));
        session.RaiseLowWater(ReadLong(ref rest), replies);
        session.ActiveAtTicks = ReadLong(ref rest);
        var sequence = session.LowWater;
        foreach (var outcome in ReadBytes(ref rest))
        {
            sequence++;
            if (outcome != (byte)CommandOutcome.NotRun)
                session.EvictReply(sequence, ParseOutcome(outcome));
        }

        return session;
    }

    private static RecordedReply ReadReply(ref ReadOnlySpan<byte> rest, Dictionary<long, Session> sessions)
    {
        if (!sessions.TryGetValue(ReadLong(ref rest), out var session))
            throw new InvalidDataException("The session table contains a reply for an unknown session.");
        var sequence = ReadLong(ref rest);
        if (sequence > session.LowWater && sequence - session.LowWater > MaxWindowCommands)
        {
            throw new InvalidDataException(
                $"The session table has reply {sequence}, more than {MaxWindowCommands} above the low-water mark {session.LowWater}.");
        }

        if (sequence <= session.LowWater || session.OutcomeOf(sequence, out _) != CommandOutcome.NotRun)
            throw new InvalidDataException(
                "The session table contains a duplicate reply, or a reply at or below its session's low-water mark.");
        return new RecordedReply(session, sequence, ParseOutcome(ReadByte(ref rest)), ReadBytes(ref rest).ToArray());
    }

    private static CommandOutcome ParseOutcome(byte value) =>
        (CommandOutcome)value is CommandOutcome.Done or CommandOutcome.Failed
            ? (CommandOutcome)value
            : throw new InvalidDataException("The session table contains an invalid command outcome.");

    public static void WriteLong(IBufferWriter<byte> destination, long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(destination.GetSpan(sizeof(long)), value);
        destination.Advance(sizeof(long));
    }

    private static void WriteBytes(IBufferWriter<byte> destination, ReadOnlySpan<byte> bytes)
    {
        WriteLong(destination, bytes.Length);
        destination.Write(bytes);
    }

    public static long ReadLong(ref ReadOnlySpan<byte> rest)
    {
        if (rest.Length < sizeof(long))
            throw new InvalidDataException("The session table ends too early.");
        var value = BinaryPrimitives.ReadInt64LittleEndian(rest);
        rest = rest[sizeof(long)..];
        return value;
    }

    private static byte ReadByte(ref ReadOnlySpan<byte> rest)
    {
        if (rest.IsEmpty)
            throw new InvalidDataException("The session table ends too early.");
        var value = rest[0];
        rest = rest[1..];
        return value;
    }

    private static ReadOnlySpan<byte> ReadBytes(ref ReadOnlySpan<byte> rest)
    {
        var length = ReadLong(ref rest);
        if (length < 0 || length > rest.Length)
            throw new InvalidDataException("The session table ends too early.");
        var bytes = rest[..(int)length];
        rest = rest[(int)length..];
        return bytes;
    }
}
