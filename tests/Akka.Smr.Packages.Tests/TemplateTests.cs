using Xunit;

namespace Akka.Smr.Packages.Tests;

/// <summary>Checks that <c>dotnet new smr</c> creates a complete project.</summary>
[Collection("Packages")]
public sealed class TemplateTests(Feed feed)
{
    [Fact]
    public async Task A_new_project_passes_its_own_test()
    {
        var folder = feed.NewFolder("Shop.Orders");
        // A separate template hive leaves the user's installed templates untouched.
        var hive = feed.NewFolder("templates");
        await Cli.Run(
            folder, "new", "install", Path.Combine(feed.Packages, $"Akka.Smr.Templates.{feed.Version}.nupkg"), "--debug:custom-hive", hive);
        await Cli.Run(folder, "new", "smr", "--debug:custom-hive", hive);

        var output = await Cli.Run(folder, "test", "-warnaserror");

        Assert.Contains("Passed:     1", output, StringComparison.Ordinal);
        Assert.Contains(
            "namespace Shop.Orders.Tests;",
            await File.ReadAllTextAsync(Path.Combine(folder, "Shop.Orders.Tests", "AccountTests.cs")),
            StringComparison.Ordinal);
    }
}
