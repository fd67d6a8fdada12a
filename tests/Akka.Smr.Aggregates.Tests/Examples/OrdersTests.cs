using System.Diagnostics;
using Akka.Smr.Cluster.Tests;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Examples;

/// <summary>Runs the Orders example as users do: nodes are processes that are killed, join and leave, and shards split and merge.</summary>
[Trait("Category", "Slow")]
public sealed class OrdersTests
{
    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(5);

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
    public async Task Totals_match_acknowledged_orders_while_nodes_are_killed_join_and_leave()
    {
        var folder = Directory.CreateTempSubdirectory("smr-orders-");
        using var process = Process.Start(new ProcessStartInfo("dotnet", [Program, "1000"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["PORTS"] = string.Join(' ', FreePorts.Take(4)), ["DATA"] = folder.FullName },
        })!;
        using var timeout = new CancellationTokenSource(RunTimeout);
        try
        {
            var (stdout,
                stderr) = (process.StandardOutput.ReadToEndAsync(timeout.Token), process.StandardError.ReadToEndAsync(timeout.Token));
            await process.WaitForExitAsync(timeout.Token);
            Assert.True(process.ExitCode == 0, await stdout + await stderr);
            Assert.Equal(5, (await stdout).Split('\n').Count(line => line.Contains("the books match", StringComparison.Ordinal)));
        }
        finally
        {
            if (!process.HasExited)
                process.Kill(entireProcessTree: true);
            folder.Delete(recursive: true);
        }
    }
}
