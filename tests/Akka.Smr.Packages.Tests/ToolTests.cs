using Xunit;

namespace Akka.Smr.Packages.Tests;

/// <summary>Checks that the <c>smr</c> tool installs from the feed, outside the checkout, with everything that it needs.</summary>
[Collection("Packages")]
public sealed class ToolTests(Feed feed)
{
    [Fact]
    public async Task Installed_tool_reads_a_data_folder()
    {
        var folder = feed.NewFolder("Operator");
        await Cli.Run(folder, "tool", "install", "Akka.Smr.Cli", "--version", feed.Version, "--tool-path", "tools");
        var smr = Path.Combine(folder, "tools", "smr");

        // An empty file is an empty SQLite database. Reading it loads the native library and the plugin.
        await File.WriteAllBytesAsync(Path.Combine(feed.NewFolder("Operator/data"), "events.db"), []);

        Assert.Contains("Snapshot index", await Cli.RunProgram(smr, folder, "inspect", "data"), StringComparison.Ordinal);
        Assert.Contains("The folder is intact.", await Cli.RunProgram(smr, folder, "verify", "data"), StringComparison.Ordinal);
    }
}
