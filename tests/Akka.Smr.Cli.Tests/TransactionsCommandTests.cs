using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Cli.Http;
using Akka.Smr.Hosting;
using Bank.Depot;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Tests <c>smr region transactions</c>.</summary>
public sealed class TransactionsCommandTests
{
    private static readonly TaskCompletionSource Gate = new();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Lock_is_listed_with_its_home_until_the_transaction_ends()
    {
        var builder = NewBuilder();
        builder.Services.AddAkka("shop", static akka => akka
            .AddHocon(
                """
                akka { loglevel = OFF, smr.node-name = n1 }
                akka.smr.region { transactions.lock-timeout = 1 m, group { request-timeout = 2 m, stuck-handler-timeout = 1 h } }
                """,
                HoconAddMode.Prepend)
            .WithAggregates<Order>("orders", configure: static options => (options.InMemory, options.Shards) = (true, 1))
            .WithAggregates<Vault>("vaults", configure: static options => (options.InMemory, options.Shards) = (true, 1)));
        await using var app = builder.Build();
        app.MapSmr().RequireBearerToken(DepotApp.Token);
        await app.StartAsync();
        var smr = new Tool($"{app.Urls.First()}/smr");
        var commit = Smr.Get(app.Services.GetRequiredService<ActorSystem>()).Transaction("checkout", 7)
            .Execute("orders", "order-1", new Add(1)).Execute("vaults", "main", new Add(1)).Commit();
        try
        {
            var listed = await Polling.Until(
                "a lock", () => smr.Run("region transactions orders"), static run => run.Out.Contains("Locks"));

            listed.Expect(ExitCode.Success, "Locks: 1. Unconfirmed commits: 0.");
            Assert.Matches(@"checkout/7\W+locked\W+order-1\W+1\W+main of vaults\W+\d+\.\d{3} s", listed.Out);
            Assert.Equal("order-1", (await smr.Json("region transactions orders")).Items("open").Single().Text("aggregate"));
        }
        finally
        {
            Gate.SetResult();
        }

        Assert.True((await commit).IsDone);
        await Polling.Until("no lock", () => smr.Run("region transactions orders"), static run => run.Out.Contains("No open transaction"));
        await app.StopAsync();
    }

    [Theory]
    [InlineData("stale_shards", "these shards have no majority: 2, 5. See: smr status orders")]
    [InlineData("unreachable_shards", "these shards have not answered: 2, 5.")]
    public async Task Shard_without_a_majority_is_named_and_exits_with_6(string field, string words)
    {
        await using var app = NewBuilder().Build();
        app.MapGet("/regions/orders/transactions", () => $$"""{"locks":101,"commits":0,"{{field}}":[2,5],"open":[{"id":"t"}]}""");
        await app.StartAsync();

        (await new Tool(app.Urls.First()).Run("region transactions orders"))
            .Expect(ExitCode.Unhealthy, words).Expect(ExitCode.Unhealthy, "Only the oldest 1 are listed.");
    }

    private static WebApplicationBuilder NewBuilder()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        return builder;
    }

    /// <summary>An aggregate whose handler waits, so that the transaction stays open.</summary>
    public sealed class Vault : Aggregate<History>
    {
        public Vault()
            : base(new History([])) => Command<Add>((_, add) =>
        {
            Gate.Task.Wait();
            return Reply(add.Number);
        });
    }
}
