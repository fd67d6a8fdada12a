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

var total = build.ExitCode != 0
    ? TestCounts.OneFailure
    : (await Task.WhenAll(TestRun.All.GroupBy(static run => run.IsBackground).Select(RunInTurn))).Aggregate(TestCounts.Sum);
Console.WriteLine(total);
return total.Failed == 0 ? 0 : 1;

// Tests of real processes time out if another project competes with them at equal priority.
static async Task<TestCounts> RunInTurn(IEnumerable<TestRun> runs)
{
    var counts = default(TestCounts);
    foreach (var run in runs)
        counts = TestCounts.Sum(counts, await run.Execute());
    return counts;
}
