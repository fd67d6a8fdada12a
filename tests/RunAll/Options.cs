namespace RunAll;

/// <summary>The command line. <see cref="Usage"/> describes each option.</summary>
internal sealed record Options
{
    public const string Usage = """
        Usage: dotnet run --project tests/RunAll -- [PROJECT...] [OPTION...]

        Builds and runs the quick tests of all test projects, or of the named ones, such as Topics or Akka.Smr.Tests.

          --slow              Also runs the slow tests, except the long ones.
          --all               Also runs all slow tests.
          --lint              Builds with the linters.
          --changed [COMMIT]  Runs only the projects that are affected by the changes since COMMIT. The default is HEAD.
          --repeat N          Runs the quick tests N times, every second time beside a busy loop.
          --on PLATFORM       Runs the quick tests with "icu" or "newest-akka", for Windows under "wine", or for Arm under "qemu".
          --platforms         Also runs a few tests with ICU and the newest Akka.NET, and with --all under Wine, if it is installed.
          --no-build          Uses the last build.
          --wait-for-input    Starts the tests only when the standard input has ended. The build starts at once.

        An option with one dash, such as -p:Precompile=false, is passed on to the build.
        """;

    public IReadOnlyList<string> Names { get; private init; } = [];

    public IReadOnlyList<string> BuildArguments { get; private init; } = [];

    public bool IncludesSlow { get; private init; }

    public bool IncludesLong { get; private init; }

    public bool Lints { get; private init; }

    public bool Builds { get; private init; } = true;

    public bool WaitsForInput { get; private init; }

    public string? ChangedSince { get; private init; }

    /// <summary>The platform of the whole run; null for the usual environment.</summary>
    public Platform? Platform { get; private init; }

    public bool IncludesShortRuns { get; private init; }

    public int Rounds { get; private init; } = 1;

    /// <summary>True if the build leaves out the projects that no test uses, such as the benchmarks.</summary>
    public bool BuildsOnlyTests => !IncludesSlow && !Lints && ChangedSince is null;

    public static Options Parse(IEnumerable<string> arguments)
    {
        var (options, rest) = (new Options(), new Queue<string>(arguments));
        while (rest.TryDequeue(out var argument))
        {
            options = argument switch
            {
                "--slow" => options with { IncludesSlow = true },
                "--all" => options with { IncludesSlow = true, IncludesLong = true },
                "--lint" => options with { Lints = true },
                "--on" => options with { Platform = Platform.Named(TakeValue() ?? "") },
                "--platforms" => options with { IncludesShortRuns = true },
                "--no-build" => options with { Builds = false },
                "--wait-for-input" => options with { WaitsForInput = true },
                "--changed" => options with { ChangedSince = TakeValue() ?? "HEAD" },
                "--repeat" => options with { Rounds = RoundsOf(rest.TryDequeue(out var count) ? count : "") },
                ['-', '-', ..] => throw new UsageException($"The option {argument} is unknown.\n\n{Usage}"),
                "-v" or "-p" => throw new UsageException($"Write a build option and its value as one argument: {argument}:VALUE."),
                ['-', ..] => options with { BuildArguments = [.. options.BuildArguments, argument] },
                _ => options with { Names = [.. options.Names, argument] },
            };
        }

        return options switch
        {
            { ChangedSince: not null, Names: not [] } => throw new UsageException("--changed selects the projects. Omit it or the names."),
            { Platform: not null } and ({ IncludesSlow: true } or { IncludesShortRuns: true } or { Rounds: > 1 }) =>
                throw new UsageException("--on runs the quick tests once. Omit --all, --slow, --platforms and --repeat."),
            { Lints: true, Builds: false } => throw new UsageException("The linters run in the build. Omit --lint or --no-build."),
            { BuildArguments: [var first, ..], Builds: false } =>
                throw new UsageException($"{first} would be passed to the build. Omit it or --no-build."),
            _ => options,
        };

        string? TakeValue() => rest.TryPeek(out var next) && !next.StartsWith('-') ? rest.Dequeue() : null;
    }

    private static int RoundsOf(string text) => int.TryParse(text, out var rounds) && rounds > 0
        ? rounds
        : throw new UsageException($"--repeat needs a number of at least 1, but got \"{text}\".");
}
