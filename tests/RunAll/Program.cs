// Builds the solution, runs every test and ends with "N passed, N failed, N skipped". Arguments are passed on to the build.
using System.Diagnostics;
using RunAll;

// The compiler and the build run for minutes at most, so profiling them costs more than it gains.
Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");
Environment.SetEnvironmentVariable("DOTNET_CLI_UI_LANGUAGE", "en");

using var build = Process.Start(new ProcessStartInfo("dotnet", ["build", "Akka.Smr.sln", "-c", "Release", "-nodeReuse:false", .. args])
{
    Environment = { ["DOTNET_EnableWriteXorExecute"] = "0" },
})!;
await build.WaitForExitAsync();

var total = build.ExitCode != 0 ? TestCounts.OneFailure : await RunTests();
Console.WriteLine(total);
return total.Failed == 0 ? 0 : 1;

static async Task<TestCounts> RunTests()
{
    var groups = await Task.WhenAll(TestRun.All.GroupBy(static run => run.IsBackground).Select(RunInTurn));
    var results = groups.SelectMany(static group => group).ToList();

    // A terminal or a build server may keep only the end of the output.
    foreach (var line in results.SelectMany(static result => result.DescribeFailures()))
        Console.WriteLine(line);
    return results.Select(static result => result.Counts).Aggregate(TestCounts.Sum);
}

// Tests of real processes time out if another project competes with them at equal priority.
static async Task<List<RunResult>> RunInTurn(IEnumerable<TestRun> runs)
{
    List<RunResult> results = [];
    foreach (var run in runs)
        results.Add(await run.Execute());
    return results;
}
