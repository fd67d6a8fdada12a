using Akka.Smr.Benchmarks.Comparisons;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Measures the latency of open-loop clients against the offered rate, on systems that are warm and whose peaks are known. One rate is
/// fixed. The others are fractions of the baseline's peak, or of the group's if there is no baseline. A rival is not offered more than it
/// can sustain.
/// </summary>
internal sealed class LatencyRounds(Options options, IReadOnlyList<Row> throughput, FilledGroup group, FilledGroup? baseline, RivalSet rivals)
{
    private const double Half = 0.5;

    // Closer to its peak, a system's backlog depends on the length of the turn.
    private const double SustainedShare = 0.9;

    private static readonly double[] Shares = [0.25, Half, 0.75];

    private readonly Measurement _measurement =
        new(options.Seconds("warm-up", 1), options.Seconds("latency-seconds", 8)) { NeedsWarmCode = true };

    private readonly List<Row>[] _rounds = [.. Enumerable.Range(0, options.Number("runs", 3)).Select(static _ => new List<Row>())];

    /// <summary>Returns the rows of each round, and adds the findings. Afterwards, the group's state is ten times as large.</summary>
    public async Task<IReadOnlyList<IReadOnlyList<Row>>> Run(int bytes)
    {
        foreach (var (round, rows) in _rounds.Index())
        {
            foreach (var turns in Shares.Select(RateAt).Prepend(Goal.LowRate).Distinct().Select(rate => TurnsAt(rate, bytes).ToList()))
            {
                for (var turn = 0; turn < turns.Count; turn++)
                    Add(rows, await turns[(turn + round) % turns.Count]());
            }

            Add(rows, await group.Latency(_measurement, 2 * PeakOf(group.What), awaitsOwnSnapshot: true) with { What = RowNames.Overload });
        }

        // The first turn absorbs the collections that the fill causes.
        await group.Fill(10 * FilledGroup.Values);
        await group.Latency(_measurement, RateAt(Half), awaitsOwnSnapshot: false);
        foreach (var rows in _rounds)
            Add(rows, await group.Latency(_measurement, RateAt(Half), awaitsOwnSnapshot: true) with { What = RowNames.LargeState });
        Findings.Add(_rounds.SelectMany(FindingsOf).GroupBy(static finding => finding.What).Select(Aims.Median));
        return _rounds;
    }

    private static void Add(List<Row> rows, Row? row)
    {
        if (row is null)
            return;

        // A rival may stop answering after an overload. A latency of zero would make every ratio to it infinite.
        if (row.PerSecond == 0 && RowNames.Rivals.Contains(row.What))
        {
            Console.WriteLine($"{row.What}: no write was acknowledged, so this turn is left out.");
            return;
        }

        rows.Add(row);
        Console.WriteLine(Report.LineOf(row));
    }

    private IEnumerable<Func<Task<Row?>>> TurnsAt(double rate, int bytes)
    {
        yield return async () => await group.Latency(_measurement, rate, awaitsOwnSnapshot: rate >= RateAt(Half));
        if (baseline is not null && rate == RateAt(Half))
            yield return async () => await baseline.Latency(_measurement, rate, awaitsOwnSnapshot: true);
        var load = new Workload(Target.Group, 3, Bytes: bytes, PerSecond: rate / 3);
        foreach (var name in rivals.Names.Where(name => rate <= SustainedShare * PeakOf(rivals.RowNameOf(name))))
            yield return () => rivals.Measure(name, rival => rival.Write(_measurement, load));
    }

    private IEnumerable<Finding> FindingsOf(List<Row> round)
    {
        var atLowRate = TailsAt(round, Goal.LowRate);
        if (atLowRate.TryGetValue(RowNames.KommanderWrites, out var ofKommander))
            yield return Goal.TailAtLowRate.Measured(atLowRate[group.What] / ofKommander);
        var p99 = TailsAt(round, RateAt(Half));
        if (p99.TryGetValue(RowNames.Baseline, out var before))
            yield return Goal.TailToBaseline.Measured(p99[group.What] / before);
        if (RowNames.Rivals.Where(p99.ContainsKey).Min(rival => (double?)p99[rival]) is { } best)
            yield return Goal.TailToRivals.Measured(p99[group.What] / best);
        yield return Goal.TailOfLargeState.Measured(p99[RowNames.LargeState] / p99[group.What]);
        yield return Goal.Overload.Measured(round.Single(static row => row.What == RowNames.Overload).PerSecond / PeakOf(group.What));
    }

    private static Dictionary<string, double> TailsAt(List<Row> round, double rate) =>
        round.Where(row => row.Offered == rate).ToDictionary(static row => row.What, static row => row.P99);

    private double RateAt(double share) => Math.Round(share * PeakOf((baseline ?? group).What));

    private double PeakOf(string what) => throughput.Where(row => row.What == what).Max(static row => row.PerSecond);
}
