using System.Net;
using Accounts;
using Akka.Actor;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Runs the bank example's three nodes in one process, configured as in its launch profiles.</summary>
[Trait("Category", "Slow")]
public sealed class AccountsExampleTests
{
    [Fact]
    public async Task Three_node_bank_example_applies_each_request_exactly_once()
    {
        var folder = Directory.CreateTempSubdirectory("smr-accounts-");
        var ports = FreePorts.Take(3);
        WebApplication[] nodes = [.. ports.Select((port, node) => BankApplication.Build(Arguments(ports, node, folder.FullName)))];
        try
        {
            await Task.WhenAll(nodes.Select(node => node.StartAsync())).WaitAsync(Polling.DefaultTimeout);
            HttpClient[] clients = [.. nodes.Select(node => new HttpClient { BaseAddress = new Uri(node.Urls.Single()) })];
            foreach (var client in clients)
                await Polling.Until("ready", async () =>
                    (await client.GetAsync(new Uri("/healthz/ready", UriKind.Relative))).StatusCode, status => status == HttpStatusCode.OK);

            Assert.Equal(new Accounts.Balance("ann", 0), await Post(clients[0], "/accounts/ann", new { }));
            Assert.Equal(new Accounts.Balance("bob", 0), await Post(clients[1], "/accounts/bob", new { }));
            Assert.Equal(new Accounts.Balance("ann", 100), await Post(clients[2], "/accounts/ann/deposits", new { amount = 100 }));
            Assert.Equal(new Accounts.Balance("ann", 90), await Post(clients[0], "/accounts/ann/withdrawals", new { amount = 10 }));

            // A request sent through two nodes with the same idempotency key is applied once.
            foreach (var client in clients[..2])
                Assert.Equal(
                    new Accounts.Balance("ann", 60), await Post(client, "/v2/transfers", new Transfer("ann", "bob", 30), key: "rent-may"));

            // The routes without a version recognize a request that a node of version 1.1.0 has recorded in a session.
            var ledger = Smr.Get(nodes[0].Services.GetRequiredService<ActorSystem>()).Client("ledger");
            Assert.True((await ledger.Execute<Accounts.Balance>(new Accounts.Open("eve"), "before", 1)).IsDone);
            Assert.True((await ledger.Execute<Accounts.Balance>(new Accounts.Deposit("eve", 5), "gift", 1)).IsDone);
            Assert.Equal(new Accounts.Balance("eve", 5), await Post(clients[1], "/accounts/eve/deposits", new { amount = 5 }, key: "gift"));

            using var refused = await clients[1].PostAsJsonAsync("/accounts/bob/withdrawals", new { amount = 1000 });
            Assert.Equal(HttpStatusCode.Conflict, refused.StatusCode);
            Assert.Contains("bob has 30, and may owe 100 at most.", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);

            // The group stays available when one node leaves.
            await nodes[0].StopAsync();
            Assert.Equal(new Accounts.Balance("bob", 35), await Post(clients[1], "/accounts/bob/deposits", new { amount = 5 }));
            Assert.Equal(new Accounts.Balance("ann", 60), await clients[2].GetFromJsonAsync<Accounts.Balance>("/accounts/ann"));
        }
        finally
        {
            foreach (var node in nodes)
                await node.DisposeAsync();
            folder.Delete(recursive: true);
        }
    }

    private static string[] Arguments(int[] ports, int node, string folder) =>
    [
        "--urls", "http://127.0.0.1:0",
        "--Akka:Port", $"{ports[node]}",
        "--DataFolder", Path.Combine(folder, $"n{node + 1}"),
        .. ports.SelectMany((port, other) => new[] { $"--Members:{other}", $"n{other + 1}=akka.tcp://bank@127.0.0.1:{port}" }),
    ];

    private static async Task<Accounts.Balance?> Post(HttpClient client, string path, object body, string? key = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = JsonContent.Create(body) };
        if (key is not null)
            request.Headers.Add("Idempotency-Key", key);
        using var response = await client.SendAsync(request);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        return await response.Content.ReadFromJsonAsync<Accounts.Balance>();
    }
}
