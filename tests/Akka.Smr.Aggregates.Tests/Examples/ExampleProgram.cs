using System.Diagnostics;
using Akka.Smr.Cluster.Tests;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Examples;

/// <summary>Runs an example as a process, with its own ports and data folder.</summary>
internal static class ExampleProgram
{
    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Asserts that the example exits with 0, and returns the lines of its output.</summary>
    public static async Task<string[]> Run(string example, int ports, string argument)
    {
        var folder = Directory.CreateTempSubdirectory("smr-example-");
        using var process = Process.Start(new ProcessStartInfo("dotnet", [AssemblyOf(example), argument])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["PORTS"] = string.Join(' ', FreePorts.Take(ports)), ["DATA"] = folder.FullName },
        })!;
        using var timeout = new CancellationTokenSource(RunTimeout);
        try
        {
            var stdout = process.StandardOutput.ReadToEndAsync(timeout.Token);
            var stderr = process.StandardError.ReadToEndAsync(timeout.Token);
            await process.WaitForExitAsync(timeout.Token);
            Assert.True(process.ExitCode == 0, await stdout + await stderr);
            return (await stdout).Split('\n');
        }
        finally
        {
            if (!process.HasExited)
                process.Kill(entireProcessTree: true);
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Returns the example's assembly in its own output folder, for the same configuration and framework as these tests.</summary>
    private static string AssemblyOf(string example)
    {
        var built = new DirectoryInfo(AppContext.BaseDirectory);
        var top = built.Parent!.Parent!.Parent!.Parent!.Parent!;
        return Path.Combine(top.FullName, "examples", example, "bin", built.Parent.Name, built.Name, $"{example}.dll");
    }
}
