using Xunit;

namespace Akka.Smr.Packages.Tests;

/// <summary>Checks that <c>dotnet new smr</c> creates a complete project.</summary>
[Collection("Packages")]
public sealed class TemplateTests(Feed feed)
{
    [Theory]
    [InlineData("Shop.Orders", "false", "StateMachineActor", 2)]
    [InlineData("Shop.Accounts", "true", "Aggregate<Balance>", 4)]
    [Trait("Category", "Long")]
    public async Task A_new_project_passes_its_own_test(string name, string aggregates, string baseClass, int tests)
    {
        var folder = feed.NewFolder(name);
        // A separate template hive leaves the user's installed templates untouched.
        var hive = feed.NewFolder($"templates-{name}");
        await Cli.Run(
            folder, "new", "install", Path.Combine(feed.Packages, $"Akka.Smr.Templates.{feed.Version}.nupkg"), "--debug:custom-hive", hive);
        await Cli.Run(folder, "new", "smr", "--aggregates", aggregates, "--debug:custom-hive", hive);

        // A feed may lack the exact version of one of Akka.NET's dependencies.
        var output = await Cli.Run(folder, "test", "-warnaserror", "-p:NoWarn=NU1603");

        Assert.Contains($"Passed:     {tests}", output, StringComparison.Ordinal);
        Assert.Contains($"state json {name}.Balance", await File.ReadAllLinesAsync(Path.Combine(folder, $"{name}.Tests", "Account.types")));
        Assert.Contains(
            "\"System.Threading.ThreadPool.UnfairSemaphoreSpinLimit\": 0",
            await File.ReadAllTextAsync(Path.Combine(folder, name, "bin", "Debug", "net11.0", $"{name}.runtimeconfig.json")),
            StringComparison.Ordinal);
        Assert.Contains($"ENTRYPOINT [\"dotnet\", \"{name}.dll\"]", await File.ReadAllLinesAsync(Path.Combine(folder, "Dockerfile")));
        Assert.Contains(
            $"namespace {name}.Tests;",
            await File.ReadAllTextAsync(Path.Combine(folder, $"{name}.Tests", "AccountTests.cs")),
            StringComparison.Ordinal);
        Assert.Contains(
            $"class Account : {baseClass}",
            await File.ReadAllTextAsync(Path.Combine(folder, name, "Account.cs")),
            StringComparison.Ordinal);
    }
}
