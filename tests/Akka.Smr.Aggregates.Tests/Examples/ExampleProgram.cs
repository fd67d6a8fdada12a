using System.Diagnostics;
using System.Reflection;
using Akka.Smr.Cluster.Tests;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Examples;

/// <summary>Runs an example as a process, with its own ports and data folder.</summary>
internal static class ExampleProgram
{
    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Asserts that the example exits with 0, and returns the lines of its output.</summary>
    public static async Task<string[]> Run(string example, int ports, params string[] arguments)
    {
        var folder = Directory.CreateTempSubdirectory("smr-example-");
        using var process = Process.Start(new ProcessStartInfo("dotnet", [Install(example), .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["PORTS"] = string.Join(' ', FreePorts.Take(ports)), ["DATA"] = folder.FullName },
        }.ForShortRun())!;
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

    /// <summary>
    /// Copies the example's output folder, and returns the program in the copy. Assemblies that the tests also use are taken from the
    /// tests' folder, where they are precompiled. The copy lies as deep as the original: TwoSites finds the tool by a relative path.
    /// </summary>
    private static string Install(string example)
    {
        var tests = new DirectoryInfo(AppContext.BaseDirectory);
        var top = tests.Parent!.Parent!.Parent!.Parent!.Parent!.FullName;
        var built = Path.Combine(top, "examples", example, "bin", tests.Parent.Name, tests.Name);
        var copy = Path.Combine(top, "artifacts", "examples", example, tests.Parent.Name, tests.Name);
        foreach (var file in Directory.EnumerateFiles(built, "*", SearchOption.AllDirectories))
        {
            var name = Path.GetRelativePath(built, file);
            var (shared, target) = (Path.Combine(tests.FullName, name), Path.Combine(copy, name));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(name == Path.GetFileName(file) && IsSameAssembly(file, shared) ? shared : file, target, overwrite: true);
        }

        return Path.Combine(copy, $"{example}.dll");
    }

    private static bool IsSameAssembly(string file, string other) =>
        Path.GetExtension(file) == ".dll" && File.Exists(other)
        && AssemblyName.GetAssemblyName(file).FullName == AssemblyName.GetAssemblyName(other).FullName;
}
