using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Keys;

namespace Akka.Smr.Aggregates.Protocol.Transactions;

/// <summary>
/// Encodes the values that messages, log entries and records of transactions share, as protocol buffers. See <c>aggregates.proto</c>.
/// </summary>
internal static class TransactionFields
{
    public static void Write(ref ProtoWriter writer, int field, AttemptId attempt, string? home = null)
    {
        var start = writer.Begin(field);
        writer.Fixed64(1, attempt.Begun);
        writer.Fixed64(2, attempt.Nonce);
        writer.String(3, home);
        writer.End(start);
    }

    public static void Write(ref ProtoWriter writer, int field, Ticket ticket)
    {
        var start = writer.Begin(field);
        writer.String(1, ticket.Aggregate.Region);
        writer.String(2, ticket.Aggregate.Id);
        writer.Fixed64(3, ticket.Stamp);
        writer.End(start);
    }

    public static void Write(ref ProtoWriter writer, int field, IReadOnlyList<Ticket> tickets)
    {
        foreach (var ticket in tickets)
            Write(ref writer, field, ticket);
    }

    public static void Write(ref ProtoWriter writer, int field, IReadOnlyList<Dependency> dependencies)
    {
        foreach (var (group, stamp) in dependencies)
            Write(ref writer, field, new Ticket(new AggregateAddress("", group), stamp));
    }

    public static void Write(ref ProtoWriter writer, int field, IReadOnlyList<StepResult> results)
    {
        foreach (var result in results)
        {
            var start = writer.Begin(field, result.Reply.Length);
            writer.Int64(1, result.Index);
            writer.Bytes(2, result.Reply);
            writer.Int64(3, result.Version.Incarnation);
            writer.Int64(4, result.Version.Sequence);
            writer.End(start);
        }
    }

    public static (string Home, AttemptId Attempt) ReadAttempt(ProtoReader reader)
    {
        var (home, attempt) = ("", default(AttemptId));
        while (reader.Next())
        {
            if (reader.Field == 1)
                attempt = attempt with { Begun = ReadStamp(ref reader) };
            else if (reader.Field == 2)
                attempt = attempt with { Nonce = (long)reader.Fixed64() };
            else if (reader.Field == 3)
                home = reader.String();
        }

        return (home, attempt);
    }

    public static Ticket ReadTicket(ProtoReader reader)
    {
        var (region, id, stamp) = ("", "", 0L);
        while (reader.Next())
        {
            if (reader.Field == 1)
                region = reader.String();
            else if (reader.Field == 2)
                id = reader.String();
            else if (reader.Field == 3)
                stamp = ReadStamp(ref reader);
        }

        return new Ticket(new AggregateAddress(region, id), stamp);
    }

    public static Dependency ReadDependency(ProtoReader reader)
    {
        var read = ReadTicket(reader);
        return new Dependency(read.Aggregate.Id, read.Stamp);
    }

    public static StepResult ReadResult(ProtoReader reader)
    {
        var (index, reply, version) = (0, Array.Empty<byte>(), default(AggregateVersion));
        while (reader.Next())
        {
            if (reader.Field == 1)
                index = reader.Small(int.MaxValue);
            else if (reader.Field == 2)
                reply = reader.Bytes().ToArray();
            else if (reader.Field == 3)
                version = version with { Incarnation = reader.Int64() };
            else if (reader.Field == 4)
                version = version with { Sequence = reader.Int64() };
        }

        return new StepResult(index, reply, version);
    }

    /// <summary>Reads a time in UTC ticks. The bound keeps a clock that adopts it from overflowing.</summary>
    public static long ReadStamp(ref ProtoReader reader) => reader.Fixed64() is var ticks && ticks <= (ulong)DateTime.MaxValue.Ticks
        ? (long)ticks
        : throw ProtoReader.Malformed("a transaction has an invalid timestamp");

    public static void WriteContent(ref ProtoWriter writer, int field, RequestFingerprint? content) =>
        content?.Write(writer.Bytes(field, RequestFingerprint.Bytes));

    public static RequestFingerprint ReadContent(ReadOnlyMemory<byte> bytes) => bytes.Length == RequestFingerprint.Bytes
        ? RequestFingerprint.Read(bytes.Span)
        : throw ProtoReader.Malformed($"the fingerprint of a transaction has {bytes.Length} bytes");
}
