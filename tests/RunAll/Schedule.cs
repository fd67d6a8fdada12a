using System.Collections.Concurrent;

namespace RunAll;

/// <summary>
/// Runs each round of the quick tests, then the slow tests, and then the short runs on other platforms. If there are slow tests, the first
/// round runs together with them.
/// </summary>
internal sealed class Schedule(IReadOnlyList<Project> projects, Options options, Progress progress)
{
    // A quick run spends much of its time on starting its host, on one thread.
    private const int ParallelQuickRuns = 2;

    // Some projects simulate on one thread, which would leave a core idle while the other tests wait.
    private const int ParallelBackgroundRuns = 2;

    private readonly ConcurrentQueue<RunResult> _results = new();

    public async Task<IReadOnlyCollection<RunResult>> Run()
    {
        // The largest projects start first, so that no long run is left to end alone.
        var ordered = projects.OrderByDescending(static project => project.Size).ToList();
        var withSlowTests = ordered.FindAll(project => options.IncludesLong || !project.SlowTestsAreLong);
        List<TestRun> slow = options.IncludesSlow ? [.. withSlowTests.SelectMany(QuickAndSlowRunsOf)] : [];
        var shortRuns = options.IncludesShortRuns ? await PrepareShortRuns() : [];
        if (options.IncludesSlow)
            shortRuns.AddRange(ordered.Except(withSlowTests).Select(static project => TestRun.Quick(project.Name, round: 1)));
        var firstRound = options.IncludesSlow ? 2 : 1;
        progress.Total = ((options.Rounds - firstRound + 1) * projects.Count) + shortRuns.Count + slow.Count;
        for (var round = firstRound; round <= options.Rounds; round++)
        {
            using var load = round % 2 == 0 ? new BusyLoop() : null;
            progress.Report(load is null ? "Running the quick tests." : "Running the quick tests beside a busy loop.");
            var quick = ordered.Select(project => options.Platform?.RunOf(project.Name) ?? TestRun.Quick(project.Name, round));
            await Run(quick, ParallelQuickRuns);
        }

        if (options.IncludesSlow)
            progress.Report(options.IncludesLong ? "Running all tests." : "Running all tests but the long ones, which --all adds.");
        var background = Run(slow.Where(static run => run.IsBackground), ParallelBackgroundRuns);

        // Slow tests of real processes time out if another project competes with them at equal priority.
        await Run(slow.Where(static run => !run.IsBackground), parallelRuns: 1);

        // These come last, because two at a time keep the cores busy when the background runs have ended.
        await Run(shortRuns, ParallelQuickRuns);
        await background;
        return _results;
    }

    private IEnumerable<TestRun> QuickAndSlowRunsOf(Project project) => options.IncludesLong
        ? TestRun.QuickAndSlow(project.Name)
        : TestRun.QuickAndSlow(project.Name).Select(static run => run.WithoutLongTests());

    /// <summary>Each run under an emulator that is not available counts as one skipped test. Any other obstacle is a failure.</summary>
    private async Task<List<TestRun>> PrepareShortRuns()
    {
        List<TestRun> available = [];
        foreach (var platform in Platform.All.Where(platform => options.IncludesLong || !platform.IsEmulated))
        {
            var runs = platform.ShortRun.Where(part => projects.Any(project => project.Name == part.Project))
                .Select(part => platform.RunOf(part.Project, part.Filter)).ToList();
            if (runs is [] || await platform.Prepare(startsProcesses: false) is not { } obstacle)
            {
                available.AddRange(runs);
                continue;
            }

            progress.Report($"The tests under {platform.Name} cannot run. {obstacle}");
            var counts = platform.IsEmulated ? new TestCounts(Passed: 0, Failed: 0, Skipped: runs.Count) : TestCounts.OneFailure;
            _results.Enqueue(new RunResult(platform.Name, obstacle, counts));
        }

        return available;
    }

    private Task Run(IEnumerable<TestRun> runs, int parallelRuns) =>
        Parallel.ForEachAsync(runs, new ParallelOptions { MaxDegreeOfParallelism = parallelRuns }, async (run, _) =>
        {
            progress.OnStarted(run);
            var result = await run.Execute();
            _results.Enqueue(result);
            progress.OnFinished(run, result);
        });
}
