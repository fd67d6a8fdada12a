using System.Net.Http.Json;
using Akka.Smr.Cluster.Tests.Processes;
using Xunit;
using ShopNode = Released.ShopNode;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>Checks that released nodes without replicas work with members at the current feature level.</summary>
[Collection(TestCollections.IdleProcesses)]
[Hazard(60)]
public sealed class ReleasedClientTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("1fa5962")]
    [InlineData("8417ec7c")]
    [Trait("Category", "Long")]
    public async Task Client_of_an_earlier_release_reads_replies_and_rejections(string version)
    {
        using var released = new ReleasedVersion(version, TestProgram.Shop);
        var ports = FreePorts.Take(3);
        ShopNode[] members = [.. Enumerable.Range(1, 3).Select(number => new ShopNode(_folder.Path, ports, number))];
        try
        {
            await Polling.Until(
                "the level has risen", () => members[0].Till.Status(), static till => till.FeatureLevel == ReleasedVersion.CurrentLevel);

            await using var client = StoreProcess.Start(released.Program, null, ["client", _folder.Path, string.Join(',', ports)]);

            await client.ExpectExit(0);
        }
        finally
        {
            await Task.WhenAll(members.Select(static member => member.System.Terminate()));
        }
    }

    [Fact]
    public async Task Applications_of_the_last_two_releases_work_with_a_server_at_the_current_level()
    {
        using ReleasedVersion older = new("5b6daad6", TestProgram.Harbor), previous = new(ReleasedVersion.Previous, TestProgram.Harbor);
        var ports = FreePorts.Take(4);
        await using ApplicationNode first = new(_folder.Path, ports, 0), second = new(_folder.Path, ports, 0);
        first.Start(older.Program);
        second.Start(previous.Program);
        await using var server = StoreProcess.Start(TestProgram.Tool, null,
        [
            "serve", "--data", Path.Combine(_folder.Path, "server"),
            .. new[] { "peer", "http", "etcd", "kafka" }.Zip(ports, static (name, port) => $"--{name}-port={port}"),
        ]);
        await server.WaitForLine("Listening.");
        using var http = new HttpClient();
        foreach (var group in new[] { "coordination", "journal", "topics" })
        {
            await Polling.Until($"the level of {group} has risen", async () =>
            {
                using var response = await http.GetAsync($"http://127.0.0.1:{ports[1]}/smr/{group}/status");
                return response.IsSuccessStatusCode ? await response.Content.ReadFromJsonAsync<Status>(StoreResponse.Json) : null;
            }, static status => status?.FeatureLevel == ReleasedVersion.CurrentLevel);
        }

        // Each reads what the other has written. Every fourth round takes a snapshot and deletes events.
        await first.Run("set-up");
        for (var round = 1; round <= 9; round++)
            await (round <= 5 ? first : second).Run($"write {round}");
        await Task.WhenAll(first.Run("verify 9"), second.Run("verify 9"));
    }
}
