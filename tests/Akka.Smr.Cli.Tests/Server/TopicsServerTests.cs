using System.Net;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Bank.Depot;
using Xunit;

namespace Akka.Smr.Cli.Tests.Server;

/// <summary>Runs servers of topics as processes.</summary>
[Trait("Category", "Slow")]
[Collection(TestCollections.Processes)]
public sealed class TopicsServerTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-topics-");

    [Fact]
    [Trait("Category", "Long")]
    public async Task Confluent_Kafka_sees_no_duplicate_gap_reordering_or_rebalance_when_the_leader_is_killed() => Assert.Matches(
        "30000 receipts have arrived once and in order, with 0 rebalances", string.Concat(await ExampleProgram.Run("Payments", ports: 6)));

    [Fact]
    public async Task Tool_creates_writes_reads_and_deletes_a_topic_and_shows_the_lag()
    {
        var ports = FreePorts.Take(4);
        using var node = RunningProgram.Smr(
            ["serve", .. new[] { "http", "peer", "etcd", "kafka" }.Zip(ports, static (name, port) => $"--{name}-port={port}")],
            ("SMR_DATA", _folder.FullName), ("SMR_TOKEN", DepotApp.Token), ("SMR_READ_ONLY_TOKEN", $"read-{DepotApp.Token}"));
        await node.WaitForLine($"Kafka: 127.0.0.1:{ports[3]}");
        var tool = new Tool($"http://127.0.0.1:{ports[0]}/smr");
        var viewer = tool with { Token = $"read-{DepotApp.Token}" };
        (await tool.Run("status --wait")).Expect(ExitCode.Success, "topics");

        await tool.Json("topics create pay --partitions 2 --compact --retention-hours 3");
        (await tool.Run("topics create pay")).Expect(ExitCode.Refused, "exists with 2 partitions");
        await (tool with { Typed = "ann=1\nann=2=é\n" }).Json("topics produce pay --key-separator", "=");
        Assert.Matches(@"Arguments: \[\]", await node.WaitForLine("topics/produce ended"));
        (await (tool with { Typed = "3" }).Run("topics produce pay")).Expect(ExitCode.Refused, "give every record a key");
        Assert.Equal(["1", "2=é"], (await tool.Run("topics consume pay --json")).Lines.Select(ValueOf));
        (await tool.Run("topics consume pay --from 2020-01-01T00:00:00Z --skip-expired-tombstones"))
            .Expect(ExitCode.Success, ":1  ann  2=é");
        Assert.Empty((await tool.Run("topics consume pay --from end")).Expect(ExitCode.Success).Lines);
        (await tool.Run("topics consume pay --from 5")).Expect(ExitCode.Refused, "start, end or a time");

        await tool.Json("topics seek pay mailer start --yes");
        var status = await viewer.Json("topics list");
        Assert.Equal(["n1"], status.Texts("in_sync_replicas"));
        Assert.Equal(2, Assert.Single(status.Items("consumer_groups")).Number("lag"));
        (await viewer.Run("topics list")).Expect(ExitCode.Success, "latest of each key, 3 h");
        (await viewer.Run("topics describe pay")).Expect(ExitCode.Success, "mailer");
        (await viewer.Run("topics consume pay")).Expect(ExitCode.Denied);
        (await tool.Run("topics list --group journal")).Expect(ExitCode.Refused, "not a group of topics");

        await tool.Json("topics seek pay anonymous.1 start --yes");
        await tool.Json("topics seek pay anonymous.2 start --yes");
        (await tool.Run("topics delete-consumers anonymous. --yes")).Expect(ExitCode.Refused, "does not exist");
        (await tool.Run("topics delete-consumers anonymous. --prefix")).Expect(ExitCode.NotConfirmed);
        (await tool.Run("topics delete-consumers anonymous. --prefix --yes")).Expect(ExitCode.Success, "deleted: 2");
        await tool.Json("topics delete-consumers mailer --yes");
        Assert.Empty((await viewer.Json("topics list")).Items("consumer_groups"));
        (await tool.Run("topics abort billing --yes")).Expect(ExitCode.Refused, "has no open transaction");

        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", DepotApp.Token) } };
        foreach (var route in new[] { "create", "delete", "seek", "delete-consumers", "abort", "produce" })
        {
            using var misspelled = new StringContent(route == "produce" ? """{"topic":"pay","records":[{"key":"ann","v":"3"}]}""" : "{}");
            var response = await http.PostAsync($"{tool.Url}/topics/admin/topics/{route}", misspelled);
            Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        }

        (await tool.Run("topics delete pay")).Expect(ExitCode.NotConfirmed);
        await tool.Json("topics delete pay --yes");
        (await tool.Run("topics consume pay")).Expect(ExitCode.Refused, "does not exist");

        static string? ValueOf(string line) => JsonNode.Parse(line)!["value"].Text("text");
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
