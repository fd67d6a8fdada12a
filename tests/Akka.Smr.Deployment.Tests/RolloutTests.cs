using System.Net;
using System.Text.Json.Nodes;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Deployment.Tests;

/// <summary>Replaces the nodes of a group and a region that follow the cluster, as real processes.</summary>
public sealed class RolloutTests(ITestOutputHelper output)
{
    [PostgreSqlFact]
    public async Task Surge_rollout_on_a_database_fails_no_call()
    {
        using var database = new Database();
        await Surge(database, "3 of 3 slots are held");
    }

    [LinuxFact]
    public Task Surge_rollout_on_folders_fails_no_call() => Surge(database: null, "with a size of 3");

    [LinuxFact]
    [Trait("Category", "Long")]
    public async Task Surge_rollout_moves_the_journal_topics_keys_and_a_large_state()
    {
        using var pods = new Orchestrator(database: null) { HasPackages = true };
        var scenario = new Scenario(pods, output);
        await scenario.Run(async () =>
        {
            await scenario.Orderly("A surge rollout", pods.Surge);
            await UntilHealth(pods.Pods[0], "healthy");
        });
    }

    private static Task UntilHealth(Pod pod, string health) => Orchestrator.Until($"{pod.Name} sees everything {health}", async () =>
    {
        var (status, body) = await pod.Send(HttpMethod.Get, "smr/overview");
        var shards = await pod.Send(HttpMethod.Get, "smr/regions/wallets/shards");
        var ofRegion = shards.Status == HttpStatusCode.OK ? (string?)JsonNode.Parse(shards.Body)!["health"] : "unavailable";
        return status == HttpStatusCode.OK && ofRegion == health
            && JsonNode.Parse(body)!["groups"]!.AsArray().All(group => (string?)group!["health"] == health);
    });

    private static async Task<string> RunTool(Pod pod, params string[] arguments)
    {
        var result = await new ProcessLauncher("dotnet", [Pod.Built("src", "Akka.Smr.Cli"), .. arguments])
        {
            IsShortRun = true,
            Environment = { ["SMR_URL"] = $"{pod.Url}/smr", ["SMR_TOKEN"] = Pod.Token },
        }.Run();
        Assert.True(result.ExitCode == 0, result.StandardOutput + result.StandardError);
        return result.StandardOutput;
    }

    private async Task Surge(Database? database, string summary)
    {
        using var pods = new Orchestrator(database);
        var scenario = new Scenario(pods, output);
        await scenario.Run(() => scenario.Orderly("A surge rollout", async () =>
        {
            var old = pods.Pods.ToList();
            await pods.Add(1);

            // A spare raises no alarm, and describes the group like any other node.
            var spare = pods.Pods[^1];
            var status = await RunTool(spare, "status", "--wait");
            Assert.Matches($@"till: Follows the cluster.*{summary}\. Spares: 127.0.0.1:{spare.RemotingPort}\.", status);
            Assert.Matches($"wallets: Follows the cluster.*{summary}", status);
            Assert.Contains("akka.smr.till.live is Healthy", await spare.Checks());

            await pods.Terminate(old[0]);
            foreach (var pod in old.Skip(1))
            {
                await pods.Add(1);
                await pods.Terminate(pod);
            }
        }));
    }
}
