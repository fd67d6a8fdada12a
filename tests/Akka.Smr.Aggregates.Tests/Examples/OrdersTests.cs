using System.Diagnostics;
using Akka.Smr.Cluster.Tests;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Examples;

/// <summary>Runs the Orders example as users do: nodes are processes that are killed, join and leave, and shards split and merge.</summary>
[Trait("Category", "Slow")]
public sealed class OrdersTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    /// <summary>The example's assembly in its own output folder, for the same configuration and framework as these tests.</summary>
    private static string Program
    {
        get
        {
            var built = new DirectoryInfo(AppContext.BaseDirectory);
            var top = built.Parent!.Parent!.Parent!.Parent!.Parent!;
            return Path.Combine(top.FullName, "examples", "Orders", "bin", built.Parent.Name, built.Name, "Orders.dll");
        }
    }

    [Fact]
    public async Task The_books_say_what_the_customers_were_told_whatever_happens_to_nodes()
    {
        var folder = Directory.CreateTempSubdirectory("smr-orders-");
        using var story = Process.Start(new ProcessStartInfo("dotnet", [Program, "1000"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["PORTS"] = string.Join(' ', FreePorts.Take(4)), ["DATA"] = folder.FullName },
        })!;
        using var patience = new CancellationTokenSource(Patience);
        try
        {
            var (said, wrong) = (story.StandardOutput.ReadToEndAsync(patience.Token), story.StandardError.ReadToEndAsync(patience.Token));
            await story.WaitForExitAsync(patience.Token);
            Assert.True(story.ExitCode == 0, await said + await wrong);
            Assert.Equal(5, (await said).Split('\n').Count(line => line.Contains("the books match", StringComparison.Ordinal)));
        }
        finally
        {
            if (!story.HasExited)
                story.Kill(entireProcessTree: true);
            folder.Delete(recursive: true);
        }
    }
}
