using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Hosting;
using Bank.Depot;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Tests <c>smr region rebuild</c>.</summary>
public sealed class RebuildCommandTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Rebuild_is_a_dry_run_until_it_is_confirmed_and_each_refusal_has_its_remedy()
    {
        var (builder, rate) = (NewBuilder(), new Rate());
        builder.Services.AddSingleton(rate).AddAkka("shop", static akka => akka
            .AddHocon("akka { loglevel = OFF, smr.node-name = n1, smr.group.request-timeout = 2 m }", HoconAddMode.Prepend)
            .WithAggregates<Meter>("meters", configure: static options => options.InMemory = true));
        await using var app = builder.Build();
        app.MapSmr().RequireBearerToken(DepotApp.Token);
        await app.StartAsync();
        var smr = new Tool($"{app.Urls.First()}/smr");
        var meters = app.Services.GetRequiredService<ActorRegistry>().Get<Meter>();
        foreach (var (id, units) in new[] { ("ann", 5), ("bob", 0), ("cat", 7) })
            await meters.Ask<int>(new ShardingEnvelope(id, new Used(units)));
        rate.Price = 2;
        const string Rebuild = "region rebuild meters --to-version 1";

        (await smr.Run("region rebuild meters --to-version 2")).Expect(ExitCode.Refused, "runs version 1");
        (await smr.Run("region rebuild meters")).Expect(ExitCode.Usage, "--to-version");
        (await smr.Run($"{Rebuild} --write")).Expect(ExitCode.NotConfirmed, "--yes");
        (await smr.Run(Rebuild)).Expect(ExitCode.Success, "Aggregates: 1 unchanged, 2 would change. Nothing was changed.");
        (await smr.Run($"{Rebuild} --aggregate dan")).Expect(ExitCode.Unhealthy, "dan: not found.");
        (await smr.Run($"{Rebuild} --aggregate ann --write --yes")).Expect(ExitCode.Success, """After:  {"Cost":10}""");
        (await smr.Run($"--json {Rebuild} --write --yes")).Expect(ExitCode.Success, """ "counts":{"rebuilt":1,"unchanged":2}""".Trim());

        Assert.Equal(14, await meters.Ask<int>(new ShardingEnvelope("cat", new Used(0))));
        await app.StopAsync();
    }

    [Fact]
    public async Task Rebuild_that_breaks_off_prints_its_position()
    {
        await using var app = NewBuilder().Build();
        app.MapGet("/regions/meters/token", () => """{"header":"X-Token","token":"t"}""");
        app.MapPost("/regions/meters/admin/rebuild", (System.Text.Json.JsonElement body) => $$"""
            {"id":"after-{{body.GetProperty("after")}}","outcome":"rebuilt","percent":42}
            {"error":"unavailable","detail":"No leader."}
            """);
        await app.StartAsync();

        var outcome = await new Tool(app.Urls.First()).Run("region rebuild meters --to-version 2 --after ann --write --yes");

        outcome.Expect(ExitCode.Unavailable, "Aggregates: 1 rebuilt. To resume, add: --after after-ann");
        Assert.Contains("42%", outcome.Error);
    }

    private static WebApplicationBuilder NewBuilder()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        return builder;
    }

    public sealed record Used(int Units);

    public sealed record Bill(int Cost);

    /// <summary>Stands for the correction of a handler, so that the test needs no deployment.</summary>
    public sealed class Rate
    {
        public int Price { get; set; } = 1;
    }

    public sealed class Meter : Aggregate<Bill>
    {
        public Meter(Rate rate)
        {
            Command<Used>(static (_, used) => Persist(used).Reply(static bill => bill.Cost));
            Event<Used>((bill, used) => new Bill(bill.Cost + (used.Units * rate.Price)));
        }
    }
}
