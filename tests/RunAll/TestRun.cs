namespace RunAll;

/// <summary>One call of <c>dotnet test</c>.</summary>
/// <param name="Project">The name of the test project.</param>
/// <param name="Name">The name of the run, and of its result file.</param>
/// <param name="Filter">Selects a part of the project. Each test matches either the quick run or exactly one slow run.</param>
/// <param name="IsBackground">
/// True for tests that only compute or run in virtual time. They pass however little processor time they get, so they run at low priority
/// while the others wait for timers and disks.
/// </param>
internal sealed record TestRun(string Project, string Name, string Filter, bool IsBackground = false)
{
    private const string QuickFilter = "Category!=Slow|Category=Quick";
    private const string SlowFilter = "Category=Slow&Category!=Quick";

    /// <summary>Null for the usual environment.</summary>
    public Platform? Platform { get; init; }

    public static TestRun Quick(string project, int round) => new(project, round == 1 ? project : $"{project}.Round{round}", QuickFilter);

    public static TestRun[] Slow(string project)
    {
        TestRun foreground = new(project, $"{project}.Slow", SlowFilter);
        TestRun background = new(project, $"{project}.Background", SlowFilter, IsBackground: true);
        return project switch
        {
            "Akka.Smr.Simulation" or "Akka.Smr.Product.Simulation" or "Akka.Smr.Raft.Tests" or "Akka.Smr.Analyzers.Tests" => [background],
            "Akka.Smr.Corpus.Tests" or "Akka.Smr.Explorers" => [background],
            "Akka.Smr.TestKit.Scenarios" => [background.Where("Clock!=Real"), foreground.Where("Clock=Real")],
            "Akka.Smr.Aggregates.Tests" => [background.Where("Clock=Virtual"), foreground.Where("Clock!=Virtual")],

            // TellerTests cannot have the trait, because the manual shows its source.
            "Akka.Smr.TestKit.Tests" =>
            [
                background.Where("Clock!=Real&FullyQualifiedName!~TellerTests"),
                foreground.Where("Clock=Real|FullyQualifiedName~TellerTests"),
            ],
            _ => [foreground],
        };
    }

    public TestRun WithoutLongTests() => Where("Category!=Long");

    /// <summary>Runs the built assembly. Naming the project instead would start MSBuild, which takes seconds.</summary>
    public async Task<RunResult> Execute()
    {
        var (exitCode, output, errors) = await Command.Run(
            [
                "dotnet", "test", $"tests/{Project}/bin/Release/net10.0/{Project}.dll", "--filter", Filter,
                "--settings", "tests/tests.runsettings", "--results-directory", "artifacts/test-results",
                "--logger", $"trx;LogFileName={Name}.trx", "--blame-hang-timeout", IsBackground ? "60min" : "10min",
                .. Platform?.Arguments ?? [],
            ],
            hasLowPriority: IsBackground,
            Platform?.Variable);

        // Every project must have quick tests, but need not have slow ones.
        var text = $"{output}\n{errors}";
        return new(Name, text, TestCounts.Of(text, exitCode, mayBeEmpty: !Filter.Contains(QuickFilter, StringComparison.Ordinal)));
    }

    private TestRun Where(string condition) => this with { Filter = $"{Filter}&({condition})" };
}
