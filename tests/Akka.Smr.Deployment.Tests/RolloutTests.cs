using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Deployment.Tests;

/// <summary>Replaces, scales, kills and pauses the nodes of a group and a region that follow the cluster, as real processes.</summary>
public sealed class RolloutTests(ITestOutputHelper output)
{
    private const string QuickReplacement = "akka.smr.regions.wallets { beacon-interval = 1 s, away-after = 6 s }";

    [PostgreSqlFact]
    public async Task Surge_rollout_on_a_database_fails_no_call()
    {
        using var database = new Database();
        await Surge(database, "3 of 3 slots are held");
    }

    [LinuxFact]
    public Task Surge_rollout_on_folders_fails_no_call() => Surge(database: null, "with a size of 3");

    [PostgreSqlFact]
    [Trait("Category", "Long")]
    public async Task Rollouts_and_scaling_on_a_database_lose_nothing_and_add_no_stream()
    {
        using var database = new Database();
        await RollAndScale(database);
    }

    [LinuxFact]
    [Trait("Category", "Long")]
    public Task Rollouts_and_scaling_on_folders_lose_nothing() => RollAndScale(database: null);

    [PostgreSqlFact]
    [Trait("Category", "Long")]
    public async Task Crashes_a_pause_and_a_full_stop_on_a_database_lose_nothing()
    {
        using var database = new Database();
        await Fail(database);
    }

    [LinuxFact]
    [Trait("Category", "Long")]
    public Task Crashes_and_a_pause_on_folders_lose_nothing_and_a_total_loss_is_refused() => Fail(database: null);

    /// <summary>The short phases leave a departing node about a second for its copies, which is too little for the large state.</summary>
    [LinuxFact]
    [Trait("Category", "Long")]
    public async Task Surge_rollout_moves_the_journal_topics_keys_and_a_state_that_outlasts_the_grace_period()
    {
        using var pods = new Orchestrator(database: null)
        {
            HasPackages = true,
            Hocon = """
                akka.smr.groups.stockroom.raft.trailing-entries = 0
                akka.coordinated-shutdown.phases {
                  service-stop.timeout = 500 ms
                  before-cluster-shutdown.timeout = 3 s
                  cluster-sharding-shutdown-region.timeout = 3 s
                }
                """,
        };
        var scenario = new Scenario(pods, output);
        await scenario.Run(async () =>
        {
            // A new member then needs the snapshot, instead of creating the state from the first command.
            await RunTool(pods.Pods[0], "snapshot", "stockroom");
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

            // The status has the leader's view, which includes a new node only after the next survey.
            var expected = $@"till: Follows the cluster.*{summary}\. Spares: 127.0.0.1:{spare.RemotingPort}\.";
            var status = await Polling.Until(expected, () => RunTool(spare, "status", "--wait"), text => Regex.IsMatch(text, expected));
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

    private async Task RollAndScale(Database? database)
    {
        using var pods = new Orchestrator(database) { Hocon = QuickReplacement };
        var scenario = new Scenario(pods, output);
        await scenario.Run(async () =>
        {
            await scenario.Orderly("A surge rollout", pods.Surge);
            var streams = ListStreams();
            await scenario.Orderly("A second surge rollout", pods.Surge);
            await scenario.Orderly("A stop-first rollout", async () =>
            {
                foreach (var old in pods.Pods.ToList())
                {
                    await pods.Terminate(old);
                    await pods.UntilTerminated();
                    await pods.Add(1);
                }
            });
            await scenario.Orderly("Blue/green", async () =>
            {
                await pods.Add(3);
                await pods.Terminate(pods.Pods[..3]);
            });
            await scenario.Orderly("Scaling to five", () => pods.Add(2));

            // One node holds one slot, which is no majority. On folders, the group shrinks instead.
            if (database is null)
                await scenario.Orderly("Scaling to one", () => pods.Terminate(pods.Pods[..4]));
            await scenario.Disruptive("Scaling from one to three", async () =>
            {
                await pods.Terminate(pods.Pods[..^1]);
                await pods.UntilTerminated();
                await UntilHealth(pods.Pods[0], database is null ? "degraded" : "unavailable");
                await pods.Add(1);
                await pods.Add(1);
            });
            await UntilHealth(pods.Pods[0], "healthy");
            Assert.Equal(streams, ListStreams());
        });

        // Each snapshot has a stream of its own. A member keeps its newest one, and may not have deleted its predecessors yet.
        List<string> ListStreams()
        {
            var kinds = (database?.ListStreams() ?? []).CountBy(static stream => stream.Split("-snap-")[0]).ToList();
            Assert.All(kinds, static kind => Assert.True(kind.Value <= 3, $"{kind.Key} has {kind.Value} snapshots."));
            return kinds.ConvertAll(static kind => kind.Key);
        }
    }

    private async Task Fail(Database? database)
    {
        using var pods = new Orchestrator(database) { Hocon = QuickReplacement };
        var scenario = new Scenario(pods, output);
        await scenario.Run(async () =>
        {
            await scenario.Disruptive("SIGKILL", async () =>
            {
                await Kill(pods.Pods[..1]);
                await pods.Add(1);
            });
            await scenario.Disruptive("SIGSTOP", async () =>
            {
                var paused = pods.Pods[0];
                pods.Withdraw(paused);
                await Polling.Until("the pod has no calls", () => !paused.HasCalls);
                paused.Process.Pause();
                await pods.Add(1);

                // The resumed node may fail, but must not answer from the state that it had.
                var acknowledged = scenario.Till.Acknowledged;
                var read = paused.Count(HttpMethod.Get, scenario.Till.Path);
                paused.Process.Resume();
                var (value, response) = await read;
                Assert.True(value is null || value >= acknowledged, $"Expected at least {acknowledged} from {response}");
                await paused.Process.Kill();
            });
            await scenario.Disruptive("Killing four of seven", async () =>
            {
                await pods.Add(4);
                var all = pods.Pods.ToList();
                await Kill(all[..4]);

                // The split brain resolver downs the other three. Their containers restart, like those that were killed.
                await Task.WhenAll(all[4..].Select(static pod => pod.Process.WaitForExit()));
                all.ForEach(pods.Withdraw);
                var restarted = database is null ? all : all[4..];
                pods.Launch(restarted);
                await pods.UntilReady(restarted);
            });

            await pods.Terminate([.. pods.Pods]);
            await pods.UntilTerminated();
            if (database is null)
                await ExpectRefusal(pods.Start(3));
            else
                await scenario.Disruptive("A full stop", () => pods.Add(3));
        });

        Task Kill(List<Pod> victims)
        {
            victims.ForEach(pods.Withdraw);
            return Task.WhenAll(victims.Select(static pod => pod.Process.Kill()));
        }

        static async Task ExpectRefusal(List<Pod> fresh)
        {
            foreach (var name in "till regions.wallets".Split(' '))
            {
                await Orchestrator.Until($"{name} is refused", async () => (await Task.WhenAll(fresh.Select(static pod => pod.Checks())))
                    .All(checks => checks.Split('\n').Any(check =>
                        check.StartsWith($"akka.smr.{name}.ready is Unhealthy", StringComparison.Ordinal)
                        && check.Contains("restore-from", StringComparison.Ordinal))));
            }
        }
    }
}
