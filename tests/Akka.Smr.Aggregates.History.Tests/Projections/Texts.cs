using System.Collections.Concurrent;
using System.Data.Common;
using Akka.Smr.Projections;
using Dapper;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>Appends each text to its aggregate's row, so that a repeated, missing or reordered event shows.</summary>
internal sealed class Texts(string name, int version = 1) : SqlProjection(name, version)
{
    public const string Poison = "poison";

    /// <summary>Each runs at the end of one batch.</summary>
    public ConcurrentQueue<Func<DbTransaction, Task>> Faults { get; } = [];

    public ConcurrentQueue<AggregateEvent> Seen { get; } = [];

    /// <summary>A greater batch fails with a timeout.</summary>
    public int MaxEvents { get; init; } = int.MaxValue;

    public bool SkipsAll { get; init; }

    public bool CommitsEachEvent { get; init; }

    public bool AcceptsTrimmed { get; init; }

    public bool WaitsForAllShards { get; init; } = true;

    public override bool IsOrdered => WaitsForAllShards;

    public override bool AcceptsTrimmedFeed => AcceptsTrimmed;

    public override Task Reset(DbTransaction transaction, CancellationToken cancellationToken) => transaction.Connection!.ExecuteAsync(
        $"drop table if exists {Name}; create table {Name} (id text primary key, texts text not null check (texts not like '%{Poison}'))",
        transaction: transaction);

    public override async Task Apply(IReadOnlyList<AggregateEvent> events, DbTransaction transaction, CancellationToken cancellationToken)
    {
        if (events.Count > MaxEvents)
            throw new TimeoutException();
        foreach (var happened in events)
        {
            Seen.Enqueue(happened);
            await transaction.Connection!.ExecuteAsync(
                $"insert into {Name} values (@Id, @Text) on conflict (id) do update set texts = {Name}.texts || ' ' || @Text",
                new { Id = happened.AggregateId, Text = (happened.Event as Written)?.Text ?? happened.Event.GetType().Name },
                transaction);
            if (CommitsEachEvent)
                await transaction.CommitAsync(cancellationToken);
        }

        if (Faults.TryDequeue(out var fault))
            await fault(transaction);
    }

    public override bool Skips(AggregateEvent failed, Exception exception) => SkipsAll;
}
