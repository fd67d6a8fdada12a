using System.Collections.Immutable;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Aggregates.Shards.Transactions;

/// <summary>
/// Encodes locks and records of commits, for an aggregate's record and for the log. See <c>OpenTransactions</c> in <c>aggregates.proto</c>.
/// </summary>
internal static class OpenTransactionsCodec
{
    private const int ExpectedBytes = 512;

    public static byte[] Write(OpenTransactions open, Func<AggregateRecord, byte[]> writeRecord)
    {
        var staged = open.Lock?.Staged is { } record ? writeRecord(record) : [];
        var writer = new ProtoWriter(ExpectedBytes + staged.Length);
        if (open.Lock is { } held)
            Write(ref writer, 1, held, staged);
        foreach (var commit in open.Commits)
            Write(ref writer, 2, commit);
        return writer.ToArray();
    }

    public static void Write(ref ProtoWriter writer, int field, AggregateLock held, ReadOnlySpan<byte> staged)
    {
        var start = writer.Begin(field, staged.Length);
        TransactionFields.Write(ref writer, 1, held.Attempt);
        writer.String(2, held.Transaction);
        writer.Fixed64(3, held.Ticket);
        TransactionFields.Write(ref writer, 4, new Ticket(held.Home, 0));
        TransactionFields.Write(ref writer, 5, held.Results);
        foreach (var change in held.Changes)
            writer.Bytes(6, change);
        writer.Bytes(7, staged);
        writer.End(start);
    }

    public static void Write(ref ProtoWriter writer, int field, CommitRecord commit)
    {
        var start = writer.Begin(field);
        TransactionFields.Write(ref writer, 1, commit.Attempt);
        writer.String(2, commit.Transaction);
        writer.Fixed64(3, commit.Stamp);
        TransactionFields.Write(ref writer, 4, commit.Tickets);
        writer.End(start);
    }

    public static OpenTransactions Read(ReadOnlyMemory<byte> bytes, Func<ReadOnlyMemory<byte>, AggregateRecord> readRecord)
    {
        var (held, commits) = ((AggregateLock?)null, ImmutableList.CreateBuilder<CommitRecord>());
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            if (reader.Field == 1)
                held = ReadLock(reader.Message(), readRecord);
            else if (reader.Field == 2)
                commits.Add(ReadCommit(reader.Message()));
        }

        return new OpenTransactions(held, commits.ToImmutable());
    }

    public static AggregateLock ReadLock(ProtoReader reader, Func<ReadOnlyMemory<byte>, AggregateRecord>? readRecord)
    {
        var (attempt, transaction, ticket, home) = (default(AttemptId), "", 0L, new AggregateAddress("", ""));
        var (results, changes, staged) = (new List<StepResult>(1), new List<byte[]>(), (AggregateRecord?)null);
        while (reader.Next())
        {
            if (reader.Field == 1)
                attempt = TransactionFields.ReadAttempt(reader.Message()).Attempt;
            else if (reader.Field == 2)
                transaction = reader.String();
            else if (reader.Field == 3)
                ticket = TransactionFields.ReadStamp(ref reader);
            else if (reader.Field == 4)
                home = TransactionFields.ReadTicket(reader.Message()).Aggregate;
            else if (reader.Field == 5)
                results.Add(TransactionFields.ReadResult(reader.Message()));
            else if (reader.Field == 6)
                changes.Add(reader.Bytes().ToArray());
            else if (reader.Field == 7)
                staged = readRecord?.Invoke(reader.Bytes());
        }

        return new AggregateLock(attempt, transaction, home, ticket, results) { Changes = changes, Staged = staged };
    }

    public static CommitRecord ReadCommit(ProtoReader reader)
    {
        var (attempt, transaction, stamp, tickets) = (default(AttemptId), "", 0L, new List<Ticket>(1));
        while (reader.Next())
        {
            if (reader.Field == 1)
                attempt = TransactionFields.ReadAttempt(reader.Message()).Attempt;
            else if (reader.Field == 2)
                transaction = reader.String();
            else if (reader.Field == 3)
                stamp = TransactionFields.ReadStamp(ref reader);
            else if (reader.Field == 4)
                tickets.Add(TransactionFields.ReadTicket(reader.Message()));
        }

        return new CommitRecord(attempt, transaction, stamp, tickets);
    }
}
