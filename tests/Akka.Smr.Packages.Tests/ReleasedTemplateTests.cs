using System.Formats.Tar;
using System.IO.Compression;
using System.Net;
using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Packages.Tests;

/// <summary>
/// Checks that a program of the previous release needs only the steps that the changelog lists. <c>Released/template-2.0.0.tgz</c> has the
/// unedited results of that release's <c>dotnet new smr</c> in the folder Shop.Orders, and with <c>--aggregates</c> in Shop.Accounts.
/// </summary>
[Collection("Packages")]
public sealed class ReleasedTemplateTests(Feed feed)
{
    [Fact]
    public Task Project_with_aggregates_of_2_0_0_passes_its_tests_and_serves_under_the_hold() =>
        Check("Shop.Accounts", tests: 4, "accounts/ann", "smr/regions/accounts/shards");

    [Fact]
    [Trait("Category", "Long")]
    public Task Project_with_an_actor_of_2_0_0_passes_its_tests_and_serves_under_the_hold() =>
        Check("Shop.Orders", tests: 2, ".", "smr/account/members");

    private static async Task Serve(string folder, string name, string account, string replicas)
    {
        var ports = FreePorts.Take(2);
        var url = $"http://127.0.0.1:{ports[0]}";
        string[] arguments =
        [
            Path.Combine("bin", "Debug", "net11.0", $"{name}.dll"), $"--urls={url}", $"--Node:Port={ports[1]}", "--Node:DataFolder=data",
            $"--Members=n1=akka.tcp://bank@127.0.0.1:{ports[1]}", "--environment=Development",
        ];
        await using var node = new ProcessLauncher("dotnet", arguments) { Folder = folder, IsShortRun = true }.Start();
        await node.WaitForLine("Now listening on");
        using var http = new HttpClient { BaseAddress = new Uri(url), DefaultRequestHeaders = { { "Idempotency-Key", "first" } } };

        await Polling.Until("the deposit is accepted", () => Post("deposit/10"), static status => status == HttpStatusCode.OK);

        Assert.Equal(HttpStatusCode.OK, await Post("deposit/10"));
        http.DefaultRequestHeaders.Clear();
        Assert.Equal(HttpStatusCode.Conflict, await Post("withdraw/11"));
        Assert.Contains(":10}", await http.GetStringAsync(account), StringComparison.Ordinal);
        await Polling.Until("all groups are at level 10", () => http.GetStringAsync(replicas), static status =>
            status.Contains("\"min_feature_level\":10,\"max_feature_level\":10", StringComparison.Ordinal));

        async Task<HttpStatusCode> Post(string command)
        {
            using var response = await http.PostAsync($"{account}/{command}", null);
            return response.StatusCode;
        }
    }

    private async Task Check(string name, int tests, string account, string replicas)
    {
        var place = feed.NewFolder($"released-{name}");
        await using var archive = File.OpenRead(Repository.PathOf("tests/Akka.Smr.Packages.Tests/Released/template-2.0.0.tgz"));
        await using var content = new GZipStream(archive, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(content, place, overwriteFiles: false);
        var folder = Path.Combine(place, name);

        await ApplyUpgradeSteps(folder, name);

        // A feed may lack the exact version of one of Akka.NET's dependencies.
        var output = await Cli.Run(folder, "test", "-warnaserror", "-p:NoWarn=NU1603");
        Assert.Contains($"Passed:     {tests}", output, StringComparison.Ordinal);
        await Serve(Path.Combine(folder, name), name, account, replicas);
    }

    /// <summary>The changelog lists two steps for these projects: raise the packages' version, and add the hold.</summary>
    private async Task ApplyUpgradeSteps(string folder, string name)
    {
        foreach (var project in Directory.GetFiles(folder, "*.csproj", SearchOption.AllDirectories))
        {
            var released = await File.ReadAllTextAsync(project);
            var upgraded = Regex.Replace(released, """(?<="Akka\.Smr[\w.]*" Version=")2\.0\.0""", feed.Version);
            Assert.NotEqual(released, upgraded);
            await File.WriteAllTextAsync(project, upgraded);
        }

        await File.AppendAllLinesAsync(Path.Combine(folder, name, "app.conf"), ["akka.smr-upgrade.hold-feature-level = \"2.0.0\""]);
    }
}
