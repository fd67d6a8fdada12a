using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Smr.Hosting;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;

namespace Accounts;

/// <summary>One node of the bank, with its HTTP API.</summary>
public static class BankApplication
{
    /// <summary>
    /// Builds the application. <c>Akka:Port</c>, <c>Members</c>, <c>DataFolder</c> and all ASP.NET settings come from the configuration.
    /// </summary>
    public static WebApplication Build(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        var settings = builder.Configuration;
        builder.Services.AddSingleton(new Terms(Overdraft: 100));
        builder.Services.AddSingleton<Counter>();
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("bank", akka => akka
            .WithRemoting("127.0.0.1", settings.GetValue<int>("Akka:Port"))
            .WithSocketTransport()
            .WithSmrProcessDefaults()
            .WithReplicatedActor<Ledger>("ledger", options =>
            {
                options.Members = settings.GetSection("Members").Get<string[]>();
                options.DataFolder = settings["DataFolder"];
            }));

        var app = builder.Build();
        app.MapHealthChecks("/healthz/live", new HealthCheckOptions { Predicate = check => check.Tags.Contains("live") });
        app.MapHealthChecks("/healthz/ready", new HealthCheckOptions { Predicate = check => check.Tags.Contains("ready") });

        MapRequests(app);
        MapRequests(app.MapGroup(Counter.SecondVersion));
        return app;
    }

    private static void MapRequests(IEndpointRouteBuilder app)
    {
        app.MapPost("/accounts/{name}", (string name, Counter counter, HttpRequest request) => counter.Send(new Open(name), request));
        app.MapGet("/accounts/{name}", (string name, Counter counter, HttpRequest request) => counter.Send(new GetBalance(name), request));
        app.MapPost("/accounts/{name}/deposits", (string name, Sum sum, Counter counter, HttpRequest request) =>
            counter.Send(new Deposit(name, sum.Amount), request));
        app.MapPost("/accounts/{name}/withdrawals", (string name, Sum sum, Counter counter, HttpRequest request) =>
            counter.Send(new Withdraw(name, sum.Amount), request));
        app.MapPost("/transfers", (Transfer transfer, Counter counter, HttpRequest request) => counter.Send(transfer, request));
    }

    /// <summary>The request body of a deposit or a withdrawal.</summary>
    internal sealed record Sum(decimal Amount);
}
