using System.Buffers.Binary;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Keys;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>
/// The body of a key's row. The slice of the key's owner has the claim, and the slice of the home has the outcome. If they are the same
/// slice, the outcome replaces the claim's home. See <c>KeyEntry</c> in <c>aggregates.proto</c>.
/// </summary>
internal readonly record struct KeyEntry
{
    private const int ExpectedBytes = 128;

    /// <summary>The aggregate that keeps the outcome; null if this entry has it.</summary>
    public AggregateAddress? Home { get; init; }

    /// <summary>The id of the session's row, which takes the <see cref="Number"/> when this claim expires.</summary>
    public UInt128 Session { get; init; }

    public long Number { get; init; }

    /// <inheritdoc cref="RequestKey.ClaimedAt" />
    public long ClaimedAt { get; init; }

    public RequestFingerprint Fingerprint { get; init; }

    /// <inheritdoc cref="RequestKey.Subjects" />
    public IReadOnlyList<ulong>? Subjects { get; init; }

    /// <summary>The hash of the name of the reader that has used an event's key; zero for none.</summary>
    public uint Reader { get; init; }

    /// <summary>The serialized final reply.</summary>
    public ReadOnlyMemory<byte> Outcome { get; init; }

    public static KeyEntry Read(ReadOnlyMemory<byte> body)
    {
        var entry = default(KeyEntry);
        for (var reader = new ProtoReader(body); reader.Next();)
        {
            entry = reader.Field switch
            {
                1 => entry with { Home = TransactionFields.ReadTicket(reader.Message()).Aggregate },
                2 => entry with { Session = RequestKey.ReadId(reader.Bytes()) },
                3 => entry with { Number = reader.Count() },
                4 => entry with { ClaimedAt = (long)reader.Fixed64() },
                5 => entry with { Fingerprint = RequestFingerprint.Read(reader.Bytes().Span) },
                6 => entry with { Subjects = [.. entry.Subjects ?? [], reader.Fixed64()] },
                7 => entry with { Outcome = reader.Bytes() },
                472 => entry with { Reader = unchecked((uint)reader.Count()) },
                _ => entry,
            };
        }

        return entry;
    }

    /// <summary>Returns the outcome, or a reply that names the home.</summary>
    public TransactionReply AsReply() => Home is { } home
        ? TransactionReply.Of(KeyVerdict.Elsewhere) with { Tickets = [new Ticket(home, ClaimedAt)] }
        : TransactionReplyCodec.Read(Outcome);

    public byte[] Write()
    {
        var writer = new ProtoWriter(ExpectedBytes + Outcome.Length);
        if (Home is { } home)
            TransactionFields.Write(ref writer, 1, new Ticket(home, 0));
        if (Session != 0)
            BinaryPrimitives.WriteUInt128BigEndian(writer.Bytes(2, RequestKey.IdBytes), Session);
        writer.Int64(3, Number);
        writer.Fixed64(4, ClaimedAt);
        if (Home is null)
            Fingerprint.Write(writer.Bytes(5, RequestFingerprint.Bytes));
        foreach (var subject in Subjects ?? [])
            writer.Fixed64(6, subject);
        writer.Bytes(7, Outcome.Span);
        writer.Int64(472, Reader);
        return writer.ToArray();
    }
}
