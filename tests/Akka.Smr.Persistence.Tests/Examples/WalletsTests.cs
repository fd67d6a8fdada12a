using System.Diagnostics;
using Akka.Smr.Cluster.Tests;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Examples;

/// <summary>Runs the Wallets example as users do: nodes are processes that are killed, partitioned and restarted.</summary>
[Trait("Category", "Slow")]
public sealed class WalletsTests
{
    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(5);

    /// <summary>The example's assembly in its own output folder, for the same configuration and framework as these tests.</summary>
    private static string Program
    {
        get
        {
            var built = new DirectoryInfo(AppContext.BaseDirectory);
            var top = built.Parent!.Parent!.Parent!.Parent!.Parent!;
            return Path.Combine(top.FullName, "examples", "Wallets", "bin", built.Parent.Name, built.Name, "Wallets.dll");
        }
    }

    [Fact]
    public async Task Sums_are_exact_through_a_kill_a_partition_a_second_writer_and_a_rolling_update()
    {
        var folder = Directory.CreateTempSubdirectory("smr-wallets-");
        using var process = Process.Start(new ProcessStartInfo("dotnet", [Program])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["PORTS"] = string.Join(' ', FreePorts.Take(4)), ["DATA"] = folder.FullName },
        })!;
        using var timeout = new CancellationTokenSource(RunTimeout);
        try
        {
            var stdout = process.StandardOutput.ReadToEndAsync(timeout.Token);
            var stderr = process.StandardError.ReadToEndAsync(timeout.Token);
            await process.WaitForExitAsync(timeout.Token);
            var output = await stdout;
            Assert.True(process.ExitCode == 0, output + await stderr);
            Assert.Equal(5, output.Split('\n').Count(line => line.Contains("the sums match", StringComparison.Ordinal)));
            Assert.Matches(@"0 of the [1-9]\d* wallets on other nodes stopped", output);
            Assert.Contains(nameof(WriterFencedException), output);
            Assert.Contains("0 writes or recoveries failed", output);
        }
        finally
        {
            if (!process.HasExited)
                process.Kill(entireProcessTree: true);
            folder.Delete(recursive: true);
        }
    }
}
