using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Simulation.Specification;

/// <summary>Checks the core against <c>tests/spec/raft.qnt</c>, and the specification itself. SMR_TRACES=folder keeps the traces.</summary>
public sealed class SpecificationTests(ITestOutputHelper output) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("smr-traces-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [SpecFact]
    public async Task Every_trace_is_accepted_and_the_traces_take_every_action()
    {
        var runs = Soak.Range(regular: 50, soak: 1000).ConvertAll(seed => RecordedRun.Of(RecordedRun.Shortened(seed), _folder));
        KeepTraces();

        var (exitCode, report) = await SpecChecker.Current.RunAsync("follow.js", "raft.qnt", _folder);

        output.WriteLine(report);
        Assert.True(
            exitCode == 0, $"{report}Replay: SMR_SEED=<seed> SMR_TRACES=traces dotnet test tests/Akka.Smr.Simulation --filter Every_trace");
        if (runs.Find(static run => run.Error is not null) is { } failed)
            Assert.Fail(failed.Error);
        if (Soak.Chosen is null)
            Assert.All(Enum.GetValues<Situations>(), situation => Assert.Contains(runs, run => run.Seen.HasFlag(situation)));
    }

    [SpecFact]
    public async Task Trace_of_a_disk_that_forgets_records_is_refused()
    {
        RecordedRun.Of(RecordedRun.Shortened(1) with { FalseFlushesPerMille = 100 }, _folder);

        var (exitCode, report) = await SpecChecker.Current.RunAsync("follow.js", "raft.qnt", _folder);

        Assert.Matches(@"seed-1\.ndjson:\d+: refused by ""[^""]*stored", report);
        Assert.Equal(1, exitCode);
    }

    [SpecFact]
    [Trait("Category", "Long")]
    public Task Examples_get_their_verdicts_and_every_guard_is_needed() => AssertSucceeds("raft.test.js");

    [SpecFact]
    [Trait("Category", "Long")]
    public Task Order_of_a_sender_is_safe_and_needs_every_guard() => AssertSucceeds("order.test.js");

    [SpecFact]
    [Trait("Category", "Long")]
    public Task Incomplete_or_malformed_traces_fail_the_check() => AssertSucceeds("follow.test.js");

    // The default backend would download a program.
    [SpecFact]
    [Trait("Category", "Long")]
    public Task Random_behaviors_of_the_specification_are_safe() => AssertSucceeds(
        SpecChecker.Quint, "run", "model.qnt", "--backend=typescript", "--invariant=safety", "--verbosity=1",
        "--seed=1", "--max-steps=80", $"--max-samples={Soak.Seeds(10, 5000)}");

    [Fact]
    public void Missing_checker_skips_the_tests_with_instructions() =>
        Assert.Contains("npm ci", new SpecChecker(requiredFolder: null, searchPath: "").SkipReason, StringComparison.Ordinal);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Missing_checker_fails_the_tests_if_it_is_required(bool searchesForNode)
    {
        var checker = new SpecChecker(_folder, searchesForNode ? Environment.GetEnvironmentVariable("PATH") ?? "" : "");

        Assert.Null(checker.SkipReason);
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => checker.RunAsync("follow.js"));
        Assert.Contains("npm ci", error.Message, StringComparison.Ordinal);
    }

    private async Task AssertSucceeds(params string[] arguments)
    {
        var (exitCode, report) = await SpecChecker.Current.RunAsync(arguments);
        output.WriteLine(report);
        Assert.True(exitCode == 0, report);
    }

    private void KeepTraces()
    {
        if (Environment.GetEnvironmentVariable("SMR_TRACES") is not { Length: > 0 } path)
            return;
        var target = Directory.CreateDirectory(Repository.PathOf(path));
        foreach (var file in Directory.EnumerateFiles(_folder))
            File.Copy(file, Path.Combine(target.FullName, Path.GetFileName(file)), overwrite: true);
    }
}
