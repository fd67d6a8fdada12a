using System.Data.Common;
using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Dapper;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Aggregates.History.Tests.Projections.Manual;

/// <summary>The statements of the guide's program.</summary>
internal static class Guide
{
    public static async Task Run()
    {
        await using var database = SqliteFactory.Instance.CreateDataSource("Data Source=balances.db");
        var builder = Host.CreateApplicationBuilder();
        builder.Services.AddAkka("bank", akka => akka
            .WithAggregates<Account>("accounts", configure: options => options.DataFolder = "data")
            .WithProjection<Balances>("accounts", database));
        using var host = builder.Build();
        await host.StartAsync();

        var smr = Smr.Get(host.Services.GetRequiredService<ActorSystem>());
        await smr.WaitUntilServing();
        (await smr.Aggregates("accounts").Execute<long>("ann", new Deposit(250))).ValueOrThrow();
        await smr.Projection("balances").WaitFor("ann");

        await using var connection = await database.OpenConnectionAsync();
        Console.WriteLine(await connection.ExecuteScalarAsync<long>("select cents from balances where id = 'ann'"));
        await host.StopAsync();
    }
}

public sealed record Deposit(long Cents);
public sealed record Deposited(long Cents);

public sealed class Account : Aggregate<long>
{
    public Account()
    {
        Command<Deposit>((_, c) => Persist(new Deposited(c.Cents)).Reply(balance => balance));
        Event<Deposited>((balance, e) => balance + e.Cents);
    }
}

public sealed class Balances() : SqlProjection("balances", version: 1)
{
    public override Task Reset(DbTransaction transaction, CancellationToken cancellationToken) => transaction.Connection!.ExecuteAsync(
        "drop table if exists balances; create table balances (id text primary key, cents bigint not null)", null, transaction);

    public override async Task Apply(IReadOnlyList<AggregateEvent> events, DbTransaction transaction, CancellationToken cancellationToken)
    {
        foreach (var e in events.Where(e => e.Event is Deposited))
        {
            await transaction.Connection!.ExecuteAsync(
                "insert into balances values (@AggregateId, @Cents) on conflict (id) do update set cents = balances.cents + @Cents",
                new { e.AggregateId, ((Deposited)e.Event).Cents }, transaction);
        }
    }
}
