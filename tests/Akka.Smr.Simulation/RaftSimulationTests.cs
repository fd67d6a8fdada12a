using System.Collections.Concurrent;
using System.Globalization;
using Akka.Smr.Simulation.Nemesis;
using Akka.Smr.Simulation.Runs;
using Akka.Smr.Simulation.Shrinking;
using Akka.Smr.Simulation.World;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Simulation;

/// <summary>
/// Simulates the Raft core with many seeds. SMR_SEEDS=n runs n seeds, starting at SMR_SEED, which alone runs one seed. Adding
/// SMR_KEEP=a,b,c (or all) runs only those actions of its schedule and writes each step to the test output.
/// </summary>
public sealed class RaftSimulationTests(ITestOutputHelper output)
{
    private const int RegularSeeds = 50;
    private const int FurtherSeeds = 10;
    private const int SoakSeeds = 1000;

    [Fact]
    public void Every_seed_passes_and_the_seeds_reach_all_coverage_points()
    {
        if (Environment.GetEnvironmentVariable("SMR_SEED") is { Length: > 0 } one && Soak.Chosen == 1)
        {
            Replay(ulong.Parse(one, CultureInfo.InvariantCulture));
            return;
        }

        var chosen = Soak.Number("SMR_SEEDS");
        var count = chosen ?? Soak.Seeds(RegularSeeds, SoakSeeds);
        var needsCoverage = chosen is null or >= SoakSeeds;
        var from = (long)Soak.First;
        var coverage = new Coverage();
        var failed = new ConcurrentBag<RunReport>();
        var steps = 0L;
        var leastDone = 100;
        var options = new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount };
        Play(0, count);

        // A regular run goes on until it has covered every situation.
        for (; needsCoverage && count < SoakSeeds && failed.IsEmpty && coverage.Missing().Count > 0; count += FurtherSeeds)
            Play(count, count + FurtherSeeds);

        output.WriteLine($"{count} seeds, {steps} steps, at least {leastDone} % of the operations of each completed. {coverage}");
        foreach (var report in failed.OrderBy(static report => report.Seed))
            output.WriteLine($"Seed {report.Seed} failed. {report.Failure}");
        if (failed.OrderBy(static report => report.Seed).FirstOrDefault() is { } first)
            Assert.Fail(Describe(first));

        // A few seeds cannot reach full coverage, but a full run must.
        if (needsCoverage)
            Assert.Empty(coverage.Missing());

        void Play(int begin, int end) => Parallel.For(begin, end, options, (i, loop) =>
        {
            var report = SimulationRun.Of((ulong)(from + i));
            Interlocked.Add(ref steps, report.Steps);
            lock (coverage)
            {
                coverage.Add(report.Coverage);
                if (report.Failure is null)
                    leastDone = Math.Min(leastDone, report.Done * 100 / report.Operations);
            }

            if (report.Failure is null)
                return;
            failed.Add(report);
            if (failed.Count >= 3)
                loop.Stop();
        });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Same_seed_produces_the_same_trace(ulong seed)
    {
        var (first, second) = (new StringWriter(), new StringWriter());
        var scene = SimulationParameters.Of(seed);
        SimulationRun.Of(scene, Schedule.Of(scene), new StepTrace(first));
        SimulationRun.Of(scene, Schedule.Of(scene), new StepTrace(second));
        Assert.Equal(first.ToString(), second.ToString());
    }

    private static string Describe(RunReport report)
    {
        var scene = SimulationParameters.Of(report.Seed);
        var schedule = Schedule.Of(scene);

        // Too little effort is a property of the whole schedule; there is nothing to shrink.
        return report.Failure!.Rule == "Effort" || Environment.GetEnvironmentVariable("SMR_SHRINK") == "0"
            ? $"Seed {report.Seed} failed. {report.Failure}"
            : ShrunkFailure.Of(scene, schedule, report.Failure).ToString();
    }

    private void Replay(ulong seed)
    {
        var scene = SimulationParameters.Of(seed);
        var schedule = Schedule.Of(scene);
        var keep = Environment.GetEnvironmentVariable("SMR_KEEP");
        if (string.IsNullOrEmpty(keep))
        {
            var report = SimulationRun.Of(seed);
            Assert.True(report.Failure is null, report.Failure is null ? "" : Describe(report));
            return;
        }

        var indexes = keep == "all"
            ? [.. Enumerable.Range(0, schedule.Count)]
            : keep.Split(',').Select(static place => int.Parse(place, CultureInfo.InvariantCulture)).ToArray();
        var trace = new StringWriter();
        var failure = SimulationRun.Of(scene, ShrunkFailure.Select(schedule, indexes), new StepTrace(trace)).Failure;
        output.WriteLine(trace.ToString());
        Assert.True(failure is null, failure?.ToString());
    }
}
