using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Bank.Depot;

/// <summary>The settings of a node. <c>Hocon</c> overrides the application's own.</summary>
public sealed record DepotNode(string Name, int Port, int HttpPort, string[] Members, string Folder, string Hocon);

/// <summary>Builds the web application of a node.</summary>
public static class DepotApp
{
    public const string Token = "the-operators-token";

    public static WebApplication Build(DepotNode node, Func<AkkaConfigurationBuilder, AkkaConfigurationBuilder>? extend = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls($"http://127.0.0.1:{node.HttpPort}");
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("depot", akka => (extend?.Invoke(akka) ?? akka)
            .AddHocon(HoconOf(node), HoconAddMode.Prepend)
            .WithReplicatedActor<Accounts>("accounts", options => (options.Members, options.DataFolder) = (node.Members, node.Folder))
            .WithAggregates<Order>("orders", configure: options => (options.Members, options.DataFolder) = (node.Members, node.Folder))
            .AddHocon(node.Hocon, HoconAddMode.Prepend));

        var app = builder.Build();
        app.MapSmr("/smr").RequireBearerToken(Token);
        app.MapSmrPrimaryProbe();
        app.MapGet("/accounts", () => Ask(app.Services.GetRequiredService<ActorRegistry>().Get<Accounts>(), new GetHistory()));
        app.MapPost("/accounts/add/{number}", (int number, ActorRegistry actors) => Ask(actors.Get<Accounts>(), new Add(number)));
        app.MapPost("/orders/{id}/{action}/{number}", (string id, string action, int number, ActorRegistry actors) =>
        {
            object command = action switch { "add" => new Add(number), "fill" => new Fill(number), _ => new Remind(number) };
            return Ask(actors.Get<Order>(), new ShardingEnvelope(id, command));
        });
        return app;
    }

    internal static async Task Run(DepotNode node)
    {
        await using var app = Build(node);
        await app.StartAsync();

        // The input closes when the test process ends, however it ends.
        await Console.In.ReadToEndAsync();
    }

    private static async Task<IResult> Ask(IActorRef target, object message)
    {
        try
        {
            return Results.Json(await target.Ask<object>(message, Timeout.InfiniteTimeSpan));
        }
        catch (AkkaException failure)
        {
            return Results.Text(failure.Message, statusCode: StatusCodes.Status503ServiceUnavailable);
        }
    }

    private static string HoconOf(DepotNode node) => $$"""
        akka {
          loglevel = WARNING
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{node.Port}} }
          coordinated-shutdown.exit-clr = off
          smr {
            node-name = {{node.Name}}
            regions.orders { shards = 2, beacon-interval = 300 ms, growth.weigh-interval = 1 s }
          }
        }
        """;
}
