using JasperFx.Events;
using Marten;
using Marten.Events.Aggregation;
using Marten.Events.Projections;

namespace Akka.Smr.Benchmarks.Daemon;

public sealed record Deposited(long Amount);

public sealed class Balance
{
    public string Id { get; set; } = "";

    public long Amount { get; set; }

    public long Events { get; set; }
}

/// <summary>Marten's usual read model: a document for each stream.</summary>
public sealed class BalanceDocuments : SingleStreamProjection<Balance, string>
{
    private const int Streams = 100_000;

    public BalanceDocuments()
    {
        Name = "documents";
        IncludeType<Deposited>();
        Options.BatchSize = 10_000;
        Options.MaximumHopperSize = 10 * Options.BatchSize;

        // All documents stay in memory, and a rebuild writes each of them only once.
        Options.CacheLimitPerTenant = Streams;
        Options.RebuildFlushThreshold = Streams;
    }

    public override Balance? Evolve(Balance? snapshot, string id, IEvent e)
    {
        snapshot ??= new Balance { Id = id };
        snapshot.Amount += ((Deposited)e.Data).Amount;
        snapshot.Events++;
        return snapshot;
    }
}

/// <summary>Runs the statement of the projection that Marten is compared with.</summary>
public sealed class BalanceRows : IProjection
{
    private const string Upsert = """
        insert into marten_balances select id, sum(amount), count(*) from unnest(?, ?) as batch (id, amount) group by id
        on conflict (id) do update set amount = marten_balances.amount + excluded.amount, events = marten_balances.events + excluded.events
        """;

    public Task ApplyAsync(IDocumentOperations operations, IReadOnlyList<IEvent> events, CancellationToken cancellation)
    {
        operations.QueueSqlCommand(
            Upsert,
            events.Select(static one => one.StreamKey!).ToArray(),
            events.Select(static one => ((Deposited)one.Data).Amount).ToArray());
        return Task.CompletedTask;
    }
}
