using System.Diagnostics;

namespace RunAll;

/// <summary>One call of <c>dotnet test</c>.</summary>
/// <param name="Project">The name of the test project.</param>
/// <param name="IsBackground">
/// True for tests that only compute or run in virtual time. They pass however little processor time they get, so they run at low priority
/// while the others wait for timers and disks.
/// </param>
/// <param name="Filter">Selects a part of the project. The filters of one project are complements.</param>
internal sealed record TestRun(string Project, bool IsBackground, string? Filter = null)
{
    public static IEnumerable<TestRun> All =>
        from folder in Directory.GetDirectories("tests").Order(StringComparer.Ordinal)
        from file in Directory.GetFiles(folder, "*.csproj")
        where File.ReadAllText(file).Contains("<IsTestProject>true", StringComparison.Ordinal)
        from run in RunsOf(Path.GetFileName(folder))
        select run;

    /// <summary>Runs the tests, and then prints their output at once, so that the lines of two runs do not mix.</summary>
    public async Task<RunResult> Execute()
    {
        var command = Command();
        var start = new ProcessStartInfo(command[0], command.Skip(1)) { RedirectStandardOutput = true, RedirectStandardError = true };
        if (IsBackground)
            start.Environment["VSTEST_CONNECTION_TIMEOUT"] = "900";
        using var process = Process.Start(start)!;
        if (IsBackground && OperatingSystem.IsWindows())
            process.PriorityClass = ProcessPriorityClass.BelowNormal;
        var output = string.Concat(await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync()));
        await process.WaitForExitAsync();
        Console.WriteLine(output);
        return new(Project, output, TestCounts.Of(output, process.ExitCode));
    }

    private static TestRun[] RunsOf(string project) => project switch
    {
        "Akka.Smr.Simulation" or "Akka.Smr.Product.Simulation" or "Akka.Smr.Raft.Tests" or "Akka.Smr.Analyzers.Tests" =>
            [new(project, IsBackground: true)],
        "Akka.Smr.Aggregates.Tests" =>
            [new(project, IsBackground: true, "Clock=Virtual"), new(project, IsBackground: false, "Clock!=Virtual")],

        // TellerTests cannot have the trait, because the manual shows its source.
        "Akka.Smr.TestKit.Tests" =>
        [
            new(project, IsBackground: true, "Clock!=Real&FullyQualifiedName!~TellerTests"),
            new(project, IsBackground: false, "Clock=Real|FullyQualifiedName~TellerTests"),
        ],
        _ => [new(project, IsBackground: false)],
    };

    private List<string> Command()
    {
        List<string> command = ["dotnet", "test", $"tests/{Project}", "-c", "Release", "--no-build", "-m:1"];
        if (Filter is not null)
            command.AddRange("--filter", Filter);
        if (!IsBackground)
            return command;
        command.AddRange("--blame-hang-timeout", "40min", "--logger", $"trx;LogFileName={Project}.Background.trx");

        // On Linux, Process.PriorityClass changes only the first thread.
        return OperatingSystem.IsWindows() ? command : ["nice", "-n", "15", .. command];
    }
}
