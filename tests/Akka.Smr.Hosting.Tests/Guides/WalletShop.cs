using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Persistence.Sql;
using Akka.Remote.Hosting;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Calls;
using Akka.Smr.Hosting;
using Microsoft.AspNetCore.Builder; // Tests only.
using Microsoft.Extensions.Configuration; // Tests only.
using Microsoft.Extensions.DependencyInjection; // Tests only.

namespace WalletShop;

internal static class Program
{
    public static WebApplication Build(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        var settings = builder.Configuration;

        builder.Services.AddAkka("shop", akka => akka
            .WithRemoting("127.0.0.1", settings.GetValue<int>("port"))
            .WithClustering(new ClusterOptions { SeedNodes = [settings["seed"]!] })
            .AddHocon(SmrConfig.Parse(File.ReadAllText(settings["config"]!)), HoconAddMode.Prepend)
            .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
            .WithSmrProcessDefaults()
            .WithAggregates<Wallet>("wallets", configure: options =>
            {
                options.FollowCluster = true;
                options.ExpectNodes = 3;
            }));
        builder.Services.AddHealthChecks();

        var app = builder.Build();
        app.MapPost("/wallets/{id}/{amount}", async (string id, int amount, ActorSystem system) =>
            (await Smr.Get(system).Aggregates("wallets").Execute<int>(id, new Deposit(amount))).ValueOrThrow());
        app.MapHealthChecks("/healthz/ready", new() { Predicate = check => check.Tags.Contains("ready") });
        return app;
    }
}

public sealed record Deposit(int Amount);
public sealed record Deposited(int Amount);
public sealed record Funds(int Balance);

public sealed class Wallet : Aggregate<Funds>
{
    public Wallet()
    {
        Command<Deposit>((_, c) => Persist(new Deposited(c.Amount)).Reply(s => s.Balance));
        Event<Deposited>((state, e) => new Funds(state.Balance + e.Amount));
    }
}
