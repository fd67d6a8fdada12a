namespace Akka.Smr.Benchmarks.Reports;

/// <summary>
/// Evaluates the goals from the rows of a round. Both sides of a ratio come from the same round, so that machine conditions are comparable.
/// </summary>
internal static class Aims
{
    /// <summary>From this many clients on, requests share flushes and messages, and the ratio goals apply.</summary>
    private const int MinClientsForBatching = 64;

    private const int CommandBytes = 128;

    /// <summary>Returns all findings that can be computed from the rows of one round.</summary>
    public static IEnumerable<Finding> Of(IReadOnlyList<Row> round)
    {
        var smallest = round.Where(row => row.What == RowNames.Writes).Select(row => row.Bytes).DefaultIfEmpty(0).Min();
        var writes = round.Where(row => row.What == RowNames.Writes && row.Bytes == smallest).ToList();
        if (Find(RowNames.WritesBetweenSnapshots, 1) is { } one)
        {
            if (round.FirstOrDefault(row => row.What == RowNames.Flush) is { } flush && Find(RowNames.RoundTrip, 1) is { } trip)
                yield return Goal.OneWrite.Measured(one.P50 / (flush.P50 + trip.P50));
            if (one is { Bytes: CommandBytes, Handed: > 0 and var handed })
                yield return Goal.HandedBytes.Measured(handed);
        }

        foreach (var row in writes)
        {
            if (Find(RowNames.Baseline, row.Clients) is { PerSecond: > 0 } baseline)
                yield return Goal.Baseline(row.Clients).Measured(row.PerSecond / baseline.PerSecond);
            if (RowNames.Rivals.Select(rival => Find(rival, row.Clients)?.PerSecond ?? 0).Max() is > 0 and var best)
                yield return Goal.Rivals(row.Clients).Measured(row.PerSecond / best);
            if (row.Clients < MinClientsForBatching)
                continue;
            if (Find(RowNames.PersistAsyncSql, row.Clients) is { PerSecond: > 0 } lone)
                yield return Goal.LoneActor(row.Clients).Measured(row.PerSecond / lone.PerSecond);
            if (Find(RowNames.Linearizable, row.Clients) is { } reads && row.PerSecond > 0)
                yield return Goal.Reads(row.Clients).Measured(reads.PerSecond / row.PerSecond);
        }

        foreach (var pair in Goal.PairsOfAggregates)
        {
            foreach (var row in round.Where(row => row.What == pair.Own))
            {
                if (round.FirstOrDefault(other => other.What == pair.Other && other.Clients == row.Clients) is { PerSecond: > 0 } its)
                    yield return Goal.Aggregates(pair, row.Clients).Measured(row.PerSecond / its.PerSecond);
            }
        }

        Row? Find(string what, int clients) =>
            round.FirstOrDefault(row => row.What == what && row.Clients == clients && row.Bytes == smallest);
    }

    /// <summary>Returns the median of the same finding over several rounds, with their range.</summary>
    public static Finding Median(IEnumerable<Finding> rounds)
    {
        var all = rounds.OrderBy(finding => finding.Measured).ToList();
        var median = (all[(all.Count - 1) / 2].Measured + all[all.Count / 2].Measured) / 2;
        return all.Count == 1 ? all[0] : all[0] with { Measured = median, Lowest = all[0].Measured, Highest = all[^1].Measured };
    }
}
