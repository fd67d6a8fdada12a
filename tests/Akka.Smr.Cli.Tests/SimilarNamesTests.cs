using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Cli.Http;
using Akka.Smr.Hosting;
using Bank.Depot;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests;

[Trait("Category", "Slow")]
public sealed class SimilarNamesTests
{
    private static readonly string[] Groups = ["Diaries.", "diaries.", "diaries.2026", "regions.diaries"];

    [Fact]
    public async Task Groups_that_resemble_a_region_or_each_other_are_in_the_status_the_overview_and_the_health_checks()
    {
        await using var app = await Start();
        var url = $"{app.Urls.First()}/smr";
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", DepotApp.Token) } };

        JsonNode?[] views = [await new Tool(url).Json("status --wait"), await http.GetFromJsonAsync<JsonNode>($"{url}/overview")];
        var checks = (await app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries;

        Assert.All(views, static view => Assert.Equal(Groups, view.Items("groups").Select(static group => group.Text("group"))));
        Assert.Equal(2 * (Groups.Length + 1), checks.Count);
        Assert.Equal("2 replicas of diaries run on this node.", checks["akka.smr.regions.diaries.live~2"].Description);
        await app.StopAsync();
    }

    private static async Task<WebApplication> Start()
    {
        var (machine, options) = (Props.Create<WarningTests.Notebook>(), new ReplicatedActorOptions { InMemory = true });
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("names", akka => akka
            .AddHocon("akka { loglevel = OFF, smr.node-name = n1 }", HoconAddMode.Prepend)
            .WithReplicatedActor<byte>(Groups[0], machine, options)
            .WithReplicatedActor<short>(Groups[1], machine, options)
            .WithReplicatedActor<int>(Groups[2], machine, options)
            .WithReplicatedActor<long>(Groups[3], machine, options)
            .WithAggregates<WarningTests.Diary>("diaries", configure: static region => (region.InMemory, region.Shards) = (true, 1)));
        var app = builder.Build();
        app.MapSmr().RequireBearerToken(DepotApp.Token);
        await app.StartAsync();
        return app;
    }
}
