using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Akka.Smr.Simulation.Specification;

/// <summary>Runs the programs in <c>tests/spec</c> with Node.js.</summary>
/// <param name="requiredFolder">The checker's folder. If null, the repository's is used, and the checker may be missing.</param>
/// <param name="searchPath">The folders in which to look for Node.js, in the format of <c>PATH</c>.</param>
internal sealed class SpecChecker(string? requiredFolder, string searchPath)
{
    /// <summary>Quint's command-line program, relative to the checker's folder.</summary>
    public const string Quint = "node_modules/@informalsystems/quint/dist/src/cli.js";

    private readonly string _folder = InRepository(requiredFolder ?? "tests/spec");

    private readonly string? _node = searchPath.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
        .Select(static folder => Path.Combine(folder, OperatingSystem.IsWindows() ? "node.exe" : "node"))
        .FirstOrDefault(File.Exists);

    /// <summary>The checker that the environment selects.</summary>
    public static SpecChecker Current { get; } = new(
        Environment.GetEnvironmentVariable("SMR_SPEC") is { Length: > 0 } folder ? folder : null,
        Environment.GetEnvironmentVariable("PATH") ?? "");

    /// <summary>Why the tests are skipped, or null if they must run.</summary>
    public string? SkipReason => requiredFolder is null ? Missing : null;

    private string? Missing =>
        _node is null ? $"The specification's checker needs Node.js 18 or later on PATH. Install it, and run: npm ci --prefix {_folder}"
            : File.Exists(Path.Combine(_folder, Quint)) ? null
            : $"The specification's checker is not installed. Run: npm ci --prefix {_folder}";

    /// <summary>Resolves a relative path from the repository's root.</summary>
    public static string InRepository(string path) => Path.GetFullPath(Path.Combine(SourceFolder(), "..", "..", "..", path));

    /// <summary>Runs a script to its end. Throws if the checker is missing.</summary>
    public async Task<(int ExitCode, string Output)> RunAsync(params string[] arguments)
    {
        if (Missing is { } problem)
            throw new InvalidOperationException(problem);
        using var process = Process.Start(
            new ProcessStartInfo(_node!, arguments)
            {
                WorkingDirectory = _folder,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
        var output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return (process.ExitCode, string.Concat(output));
    }

    private static string SourceFolder([CallerFilePath] string here = "") => Path.GetDirectoryName(here)!;
}
