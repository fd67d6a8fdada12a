namespace RunAll;

/// <summary>One call of <c>dotnet test</c>.</summary>
/// <param name="Project">The name of the test project.</param>
/// <param name="Name">The name of the run, and of its result file.</param>
/// <param name="Filter">Selects a part of the project; empty for all its tests.</param>
/// <param name="IsBackground">
/// True for tests that only compute or run in virtual time. They pass however little processor time they get, so they run at low priority
/// while the others wait for timers and disks.
/// </param>
internal sealed record TestRun(string Project, string Name, string Filter, bool IsBackground = false)
{
    private const string QuickFilter = "Category!=Slow|Category=Quick";

    // A simulation's nodes live for seconds, so most of them end before a collection would have to copy them.
    private const string BackgroundAllocationBudget = "RunConfiguration.EnvironmentVariables.DOTNET_GCgen0size=30000000";

    /// <summary>Null for the usual environment.</summary>
    public Platform? Platform { get; init; }

    public static TestRun Quick(string project, int round) => new(project, round == 1 ? project : $"{project}.Round{round}", QuickFilter);

    /// <summary>Returns the runs of a project's quick and slow tests. They share a host, whose start and warm-up take seconds.</summary>
    public static TestRun[] QuickAndSlow(string project)
    {
        TestRun foreground = new(project, project, Filter: "");
        TestRun background = new(project, $"{project}.Background", Filter: "", IsBackground: true);
        return project switch
        {
            "Akka.Smr.Simulation" or "Akka.Smr.Product.Simulation" or "Akka.Smr.Explorers" or "Akka.Smr.Raft.Tests" => [background],
            "Akka.Smr.Analyzers.Tests" or "Akka.Smr.Corpus.Tests" or "Akka.Smr.Site.Tests" => [background],
            "Akka.Smr.Aggregates.Tests" => [background.Where("Clock=Virtual"), foreground.Where("Clock!=Virtual")],
            "Akka.Smr.TestKit.Scenarios" => [background.Where("Clock!=Real"), foreground.Where("Clock=Real")],

            // The quick tests start real actor systems. TellerTests cannot have the trait, because the manual shows its source.
            "Akka.Smr.TestKit.Tests" =>
            [
                background.Where("Clock!=Real&Category!=Quick&FullyQualifiedName!~TellerTests"),
                foreground.Where("Clock=Real|Category=Quick|FullyQualifiedName~TellerTests"),
            ],
            _ => [foreground],
        };
    }

    public TestRun WithoutLongTests() => Where("Category!=Long");

    /// <summary>Runs the built assembly. Naming the project instead would start MSBuild, which takes seconds.</summary>
    public async Task<RunResult> Execute()
    {
        var built = $"tests/{Project}/bin/Release/net11.0";
        var folder = Platform?.Name == NewestAkka.Name ? NewestAkka.Mirror(built) : built;
        var (exitCode, output, errors) = await Command.Run(
            [
                "dotnet", "test", $"{folder}/{Project}.dll",
                .. Filter is "" ? Array.Empty<string>() : ["--filter", Filter],
                "--settings", "tests/tests.runsettings", "--results-directory", "artifacts/test-results",
                "--logger", $"trx;LogFileName={Name}.trx", "--blame-hang-timeout", IsBackground ? "60min" : "20min",
                .. Platform?.Arguments ?? (IsBackground ? ["--", BackgroundAllocationBudget] : []),
            ],
            hasLowPriority: IsBackground,
            Platform?.Variable);

        var text = $"{output}\n{errors}";
        return new(Name, text, TestCounts.Of(text, exitCode));
    }

    private TestRun Where(string condition) => this with { Filter = Filter is "" ? $"({condition})" : $"{Filter}&({condition})" };
}
