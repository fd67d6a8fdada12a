namespace Akka.Smr.TestSupport.Processes;

/// <summary>Runs the programs in <c>tests/spec</c> with Node.js.</summary>
/// <param name="requiredFolder">The checker's folder. If null, the repository's is used, and the checker may be missing.</param>
/// <param name="searchPath">The folders in which to look for Node.js, in the format of <c>PATH</c>.</param>
public sealed class SpecChecker(string? requiredFolder, string searchPath)
{
    /// <summary>Quint's command-line program, relative to the checker's folder.</summary>
    public const string Quint = "node_modules/@informalsystems/quint/dist/src/cli.js";

    private readonly string _folder = Repository.PathOf(requiredFolder ?? "tests/spec");

    private readonly string? _node = Programs.Find("node", searchPath);

    /// <summary>The checker that the environment selects.</summary>
    public static SpecChecker Current { get; } = new(
        Environment.GetEnvironmentVariable("SMR_SPEC") is { Length: > 0 } folder ? folder : null,
        Environment.GetEnvironmentVariable("PATH") ?? "");

    /// <summary>Why the tests are skipped, or null if they must run.</summary>
    public string? SkipReason => requiredFolder is null ? Missing : null;

    private string? Missing =>
        _node is null ? $"The specification's checker needs Node.js 26 or later on PATH. Install it, and run: npm ci --prefix {_folder}"
            : File.Exists(Path.Combine(_folder, Quint)) ? null
            : $"The specification's checker is not installed. Run: npm ci --prefix {_folder}";

    /// <summary>Runs a script to its end. Throws if the checker is missing.</summary>
    public async Task<(int ExitCode, string Output)> RunAsync(params string[] arguments)
    {
        if (Missing is { } problem)
            throw new InvalidOperationException(problem);

        // The duration depends on the number of seeds, so only the test host's hang timeout limits it.
        var result = await new ProcessLauncher(_node!, arguments) { Folder = _folder }.Run(Timeout.InfiniteTimeSpan);
        return (result.ExitCode, result.Output);
    }
}
