using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Hosting;
using Akka.Smr.StateMachines;
using Bank.Depot;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Tests the commands for failed timers and results of effects.</summary>
public sealed class SetAsideCommandTests
{
    private const string Listed = """
        {"unreachable_shards":[],"work":[
          {"aggregate_id":"ann","name":"timer:t","message_type":"Due","attempts":7,"failure":"No invoice.","failed_at":"2000-01-01"},
          {"aggregate_id":"bob","name":"result:1"}, {"aggregate_id":"eve","name":"late:2"}],
          "failing_calls":[{"aggregate_id":"bob","name":"call:7-1"}]}
        """;

    [Fact]
    public async Task Work_is_listed_and_only_the_selected_is_retried_or_discarded()
    {
        List<string> posted = [];
        await using var app = NewBuilder().Build();
        app.MapGet("/regions/orders/set-aside", () => Listed);
        app.MapGet("/regions/orders/token", () => """{"header":"X-Token","token":"t"}""");
        app.MapPost("/regions/orders/admin/{verb}", (string verb, System.Text.Json.JsonElement body) =>
        {
            posted.Add($"{verb} {body.GetProperty("aggregate_id")} {body.GetProperty("name")}");
            return """{"found":true}""";
        });
        await app.StartAsync();
        var smr = new Tool(app.Urls.First());

        Assert.Matches(@"ann\W+timer:t\W+Due\W+7", (await smr.Run("region set-aside orders")).Out);
        (await smr.Run("region retry-work orders")).Expect(ExitCode.Usage, "--all");
        (await smr.Run("region retry-work orders --aggregate cat")).Expect(ExitCode.Refused, "No such work");
        (await smr.Run("region discard-work orders --all")).Expect(ExitCode.NotConfirmed, "--yes");
        (await smr.Run("region retry-work orders --all")).Expect(ExitCode.Success, "Scheduled for a retry: 2.");
        (await smr.Run("region discard-work orders --aggregate bob --yes")).Expect(ExitCode.Success, "Discarded: 1.");
        (await smr.Run("region retry-work orders --name late:2")).Expect(ExitCode.Success, "Scheduled for a retry: 1.");

        Assert.Equal(["retry-work ann timer:t", "retry-work bob result:1", "discard-work bob result:1", "retry-work eve late:2"], posted);
        Assert.Contains("call:7-1", (await smr.Run("region set-aside orders")).Out, StringComparison.Ordinal);
        (await smr.Run("region discard-work orders --aggregate bob --name call:7-1 --yes")).Expect(ExitCode.Success, "Discarded: 1.");
        Assert.Equal("discard-work bob call:7-1", posted[^1]);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Timer_that_an_actor_sets_aside_degrades_its_health_until_it_is_discarded()
    {
        await using var app = await StartShop();
        var smr = new Tool($"{app.Urls.First()}/smr");
        Assert.True((await Smr.Get(app.Services.GetRequiredService<ActorSystem>()).Client("alarm").Execute<int>(1)).IsDone);

        await Polling.Until("the work", () => smr.Run("status alarm"), static run => run.Out.Contains("smr work retry alarm"));
        (await smr.Run("work retry alarm")).Expect(ExitCode.Success, "Scheduled for a retry: 1.");
        (await smr.Run("work discard alarm")).Expect(ExitCode.NotConfirmed, "--yes");
        await Polling.Until("the discard", () => smr.Run("work discard alarm --yes"), static run => run.Out.Contains("Discarded: 1."));
        await Polling.Until("the health", () => smr.Run("status alarm"), static run => run.Out.Contains("alarm is healthy"));
        (await smr.Run("work discard-call alarm call:1-1")).Expect(ExitCode.NotConfirmed, "--yes");
        (await smr.Run("work discard-call alarm call:1-1 --yes")).Expect(ExitCode.Refused, "No such call");
        await app.Services.GetRequiredService<ActorRegistry>().Get<Order>().Ask<object>(new ShardingEnvelope("a", new Add(1)));
        (await smr.Run("region set-aside orders")).Expect(ExitCode.Success, "No work is set aside.");
        await app.StopAsync();
    }

    private static async Task<WebApplication> StartShop()
    {
        var builder = NewBuilder();
        builder.Services.AddAkka("shop", akka => akka
            .AddHocon("akka { loglevel = OFF, smr.node-name = n1, smr.group.request-timeout = 2 m }", HoconAddMode.Prepend)
            .WithReplicatedActor<Alarm>("alarm", static options => options.InMemory = true)
            .WithAggregates<Order>("orders", configure: static options => (options.InMemory, options.Shards) = (true, 1)));
        var app = builder.Build();
        app.MapSmr().RequireBearerToken(DepotApp.Token);
        await app.StartAsync();
        return app;
    }

    private static WebApplicationBuilder NewBuilder()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        return builder;
    }

    public sealed class Alarm : StateMachineActor
    {
        public Alarm()
        {
            Command<int>(milliseconds =>
            {
                Timers.StartSingleTimer("ring", "ring", TimeSpan.FromMilliseconds(milliseconds));
                return milliseconds;
            });
            Command<string>(static _ => throw new IOException("The bell is broken."));
            Snapshot(static () => 0, static _ => { });
        }
    }
}
