using System.Net;
using System.Text.RegularExpressions;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Persistence.Sql;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Aggregates.Tests.Manual;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;
using Microsoft.AspNetCore.Builder;
using Npgsql;
using WalletShop;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Guides;

/// <summary>Runs the programs with which the guides open, and sends them the guides' requests.</summary>
public sealed class ProgramTests
{
    private static readonly string[] WebArguments = ["--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "Warning"];

    [Fact]
    public async Task Order_is_placed_once_and_then_refused()
    {
        using var folder = new TemporaryFolder();
        await using var app = OrderShop.Program.Build([.. WebArguments, "--data", folder.Path]);
        await Start(app);

        Assert.Equal((HttpStatusCode.OK, """{"total":12}"""), await Post(app, "/orders/17"));
        Assert.Equal((HttpStatusCode.Conflict, "\"placed already\""), await Post(app, "/orders/17"));
        using var http = new HttpClient();
        Assert.Equal("12", await http.GetStringAsync(new Uri($"{app.Urls.Single()}/orders/17")));
        await app.StopAsync();
    }

    [Fact]
    public async Task Retry_with_its_key_gets_the_first_reply()
    {
        using var folder = new TemporaryFolder();
        await using var app = RetryShop.Program.Build([.. WebArguments, "--data", folder.Path]);
        await Start(app);

        Assert.Equal((HttpStatusCode.OK, """{"total":12}"""), await Post(app, "/orders/18", key: "k1"));
        Assert.Equal((HttpStatusCode.OK, """{"total":12}"""), await Post(app, "/orders/18", key: "k1"));
        Assert.Equal(HttpStatusCode.Conflict, (await Post(app, "/orders/18", key: "k2")).Status);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, (await Post(app, "/orders/18", key: "k1", price: 13)).Status);
        await app.StopAsync();
    }

    [PostgreSqlFact]
    [Trait("Category", "Slow")]
    [Trait("Category", "Long")]
    public async Task Wallets_on_PostgreSQL_outlive_their_nodes_and_are_rebuilt_from_the_feeds_and_from_a_later_history()
    {
        using var database = new ExistingCluster.ShopDatabase();
        var page = await File.ReadAllTextAsync(Repository.PathOf("docs/guides/existing-cluster.md"));
        var hocon = Regex.Replace(page.Split("```hocon")[1].Split("```")[0], "Host=[^\"]*", _ => database.ConnectionString);

        await DepositThroughTheGuidesProgram(hocon);

        await using var source = NpgsqlDataSource.Create(database.ConnectionString);
        await using var count = source.CreateCommand("SELECT count(*) FROM smr_journal");
        Assert.NotEqual(0L, await count.ExecuteScalarAsync());
        Assert.Equal((RebuildOutcome.Rebuilt, 32), await RebuildOnOtherNodes(hocon, hasHistory: false));
        Assert.Equal((RebuildOutcome.Unchanged, 34), await RebuildOnOtherNodes(hocon, hasHistory: true));
    }

    private static async Task DepositThroughTheGuidesProgram(string hocon)
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "app.conf");
        await File.WriteAllTextAsync(file, hocon);
        var ports = FreePorts.Take(3);
        string[] common = [.. WebArguments, "--config", file, "--seed", $"akka.tcp://shop@127.0.0.1:{ports[0]}"];
        await using var first = WalletShop.Program.Build([.. common, "--port", $"{ports[0]}"]);
        await using var second = WalletShop.Program.Build([.. common, "--port", $"{ports[1]}"]);
        await using var third = WalletShop.Program.Build([.. common, "--port", $"{ports[2]}"]);
        await Task.WhenAll(Start(first), Start(second), Start(third));

        Assert.Equal((HttpStatusCode.OK, "10"), await Post(first, "/wallets/ann/10"));
        await third.StopAsync();
        Assert.Equal((HttpStatusCode.OK, "15"), await Post(second, "/wallets/ann/5"));
        await Task.WhenAll(first.StopAsync(), second.StopAsync());
    }

    private static async Task<(RebuildOutcome, int Balance)> RebuildOnOtherNodes(string hocon, bool hasHistory)
    {
        using var backups = new TemporaryFolder();
        await using var hosts = new TestHosts(3);
        List<Smr> nodes = [];
        for (var node = 0; node < 3; node++)
        {
            var folder = hosts.FolderOf(node);
            var host = await hosts.Start(node, akka => (hasHistory ? akka.WithWalletHistory(folder, backups.Path) : akka)
                .WithClustering(new ClusterOptions { SeedNodes = [$"akka.tcp://bank@127.0.0.1:{hosts.PortOf(0)}"] })
                .AddHocon(SmrConfig.Parse(hocon), HoconAddMode.Prepend)
                .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
                .WithAggregates<CorrectedWallet>("wallets", configure: options =>
                {
                    options.FollowCluster = true;
                    options.ExpectNodes = 3;
                }));
            nodes.Add(Smr.Get(host.System()));
        }

        await nodes[0].WaitUntilServing(Polling.DefaultTimeout);
        await Polling.Until("version 2", () => nodes[0].Status("wallets.1"), static status => status.StateMachineVersion == 2);
        var result = await nodes[0].Aggregates("wallets").RebuildOne("ann", version: 2, new() { DryRun = false });
        return (result.Outcome, (await nodes[1].Aggregates("wallets").Execute<int>("ann", new WalletShop.Deposit(1))).ValueOrThrow());
    }

    private static async Task Start(WebApplication app)
    {
        await app.StartAsync();
        await Smr.Get(app.System()).WaitUntilServing(Polling.DefaultTimeout);
    }

    private static async Task<(HttpStatusCode Status, string Body)> Post(
        WebApplication app, string path, string? key = null, int price = 12)
    {
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        if (key is not null)
            http.DefaultRequestHeaders.Add("Idempotency-Key", key);
        using var response = await http.PostAsJsonAsync(path, new[] { new Line("book", price) });
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    [StateMachineVersion(2, Since = 1)]
    public sealed class CorrectedWallet : Aggregate<Funds>
    {
        public CorrectedWallet()
        {
            Command<WalletShop.Deposit>((_, c) => Persist(new Deposited(c.Amount)).Reply(s => s.Balance));
            Event<Deposited>((state, e) => new Funds(state.Balance + (Apply.Version * e.Amount)));
        }
    }
}
