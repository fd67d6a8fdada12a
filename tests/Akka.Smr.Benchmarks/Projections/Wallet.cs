using System.Data.Common;
using System.Diagnostics;
using Akka.Smr.Aggregates;
using Akka.Smr.Benchmarks.Machine;
using Akka.Smr.Projections;
using Npgsql;

namespace Akka.Smr.Benchmarks.Projections;

/// <summary>An event in JSON, as Marten stores it.</summary>
internal sealed record Deposited(long Amount);

/// <summary>An aggregate that turns each write into a deposit.</summary>
internal sealed class Wallet : Aggregate<long>
{
    public Wallet()
    {
        Command<Write>((_, write) => Persist(new Deposited(1 + (write.Slot % 100))).Reply(_ => write.Slot));
        Event<Deposited>((balance, deposited) => balance + deposited.Amount);
    }
}

/// <summary>Keeps a row for each wallet, with one statement for each batch.</summary>
internal sealed class Balances(int version, bool isOrdered = true) : SqlProjection(Table, version)
{
    public const string Table = "balances";

    private const string Upsert = $"""
        insert into {Table} select id, sum(amount), count(*) from unnest($1, $2) as batch (id, amount) group by id
        on conflict (id) do update set amount = {Table}.amount + excluded.amount, events = {Table}.events + excluded.events
        """;

    private long _applied;

    public override bool IsOrdered => isOrdered;

    /// <summary>The number of events that this instance has written.</summary>
    public long Applied => Volatile.Read(ref _applied);

    /// <summary>The number of its transactions.</summary>
    public int Batches { get; private set; }

    /// <summary>The time for which it has waited for its statement.</summary>
    public TimeSpan InStatement { get; private set; }

    public override async Task Reset(DbTransaction transaction, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(
            $"drop table if exists {Table}; create table {Table} (id text primary key, amount bigint, events bigint)",
            (NpgsqlConnection)transaction.Connection!);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    public override async Task Apply(IReadOnlyList<AggregateEvent> events, DbTransaction transaction, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(Upsert, (NpgsqlConnection)transaction.Connection!);
        command.Parameters.AddWithValue(events.Select(static one => one.AggregateId).ToArray());
        command.Parameters.AddWithValue(events.Select(static one => ((Deposited)one.Event).Amount).ToArray());
        var start = Stopwatch.GetTimestamp();
        await command.ExecuteNonQueryAsync(cancellationToken);
        InStatement += Stopwatch.GetElapsedTime(start);
        Batches++;
        Interlocked.Add(ref _applied, events.Count);
    }
}

/// <summary>Stores only its position, and so measures the runner without the application's statement.</summary>
internal sealed class WithoutTable() : SqlProjection("without_table", version: 1)
{
    public override Task Reset(DbTransaction transaction, CancellationToken cancellationToken) => Task.CompletedTask;

    public override Task Apply(IReadOnlyList<AggregateEvent> events, DbTransaction transaction, CancellationToken cancellationToken) =>
        Task.CompletedTask;
}

/// <summary>Copies the events in their order into the table from which Marten's store is filled.</summary>
internal sealed class EventCopy() : SqlProjection("source_events", version: 1)
{
    public override async Task Reset(DbTransaction transaction, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(
            $"create unlogged table {Name} (place bigserial, id text, number bigint, amount bigint)",
            (NpgsqlConnection)transaction.Connection!);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    public override async Task Apply(IReadOnlyList<AggregateEvent> events, DbTransaction transaction, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(
            $"insert into {Name} (id, number, amount) select * from unnest($1, $2, $3)", (NpgsqlConnection)transaction.Connection!);
        command.Parameters.AddWithValue(events.Select(static one => one.AggregateId).ToArray());
        command.Parameters.AddWithValue(events.Select(static one => one.Sequence).ToArray());
        command.Parameters.AddWithValue(events.Select(static one => ((Deposited)one.Event).Amount).ToArray());
        await command.ExecuteNonQueryAsync(cancellationToken);
    }
}
