using System.Net.Sockets;
using System.Text.Json;
using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>
/// Runs the example as a new user would: one command starts three nodes, Ctrl-C stops them, and the same command restarts them.
/// </summary>
[Collection(TestCollections.IdleProcesses)]
public sealed partial class LauncherTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Launcher_keeps_its_data_across_a_restart()
    {
        var folder = Directory.CreateTempSubdirectory("akka-smr-launcher-");
        using var http = new HttpClient();
        try
        {
            await using (var first = StoreProcess.Start("--data", folder.FullName))
            {
                var url = await FirstUrl(first);
                await Polling.Until("it takes a value", () => Put(http, url), done => done);
                first.Interrupt();
                Assert.Equal(0, await first.WaitForExit(Polling.DefaultTimeout));
            }

            await using var second = StoreProcess.Start("--data", folder.FullName);
            var again = await FirstUrl(second);
            await Polling.Until("it has the value", () => Get(http, again), value => value == "hello");
            Assert.Contains(second.Output, line => line.Contains(folder.FullName, StringComparison.Ordinal));
            second.Terminate();
            Assert.Equal(0, await second.WaitForExit(Polling.DefaultTimeout));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    public async Task Launcher_exits_with_the_exit_code_of_the_nodes_when_all_have_failed(int exitCode)
    {
        var folder = Directory.CreateTempSubdirectory("akka-smr-launcher-");
        try
        {
            foreach (var name in (string[])["n1", "n2", "n3"])
            {
                var journal = Path.Combine(folder.CreateSubdirectory(name).FullName, "journal.db");
                if (exitCode == 3)
                    await File.WriteAllTextAsync(journal, new string('?', 8192));
                else
                    Directory.CreateDirectory(journal);
            }

            await using var launcher = StoreProcess.Start("--data", folder.FullName);

            Assert.Equal(exitCode, await launcher.WaitForExit(Polling.DefaultTimeout));
            Assert.Contains(launcher.Output, line => line.Contains($"ended with {exitCode}", StringComparison.Ordinal));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Waits until the launcher shows a leader, and returns the first URL that it printed.</summary>
    private static async Task<string> FirstUrl(ChildProcess launcher)
    {
        await Polling.Until("it shows a leader", () => launcher.Output.Any(line => LeaderLine().IsMatch(line)));
        return launcher.Output.Select(line => Url().Match(line)).First(match => match.Success).Value;
    }

    private static async Task<bool> Put(HttpClient http, string url)
    {
        try
        {
            using var response = await http.PostAsJsonAsync(url + "/v1/cmd", new { op = "put", key = "greeting", value = "hello" });
            return response.IsSuccessStatusCode;
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException)
        {
            return false;
        }
    }

    private static async Task<string?> Get(HttpClient http, string url)
    {
        try
        {
            return (await http.GetFromJsonAsync<JsonElement>(url + "/v1/kv/greeting")).GetProperty("value").GetString();
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"^n\d +Leader +n\d")]
    private static partial Regex LeaderLine();

    [GeneratedRegex(@"http://127\.0\.0\.1:\d+")]
    private static partial Regex Url();
}
