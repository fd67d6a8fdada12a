namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>Checks the order in which a projection has got the values of appends. The events' stamps promise it.</summary>
internal sealed class EventOrderChecker(IRun run, ClientLog log, string subject)
{
    // A transaction is answered after a second, even if its locks have not ended.
    private static readonly TimeSpan MaxPublishingWait = TimeSpan.FromSeconds(0.8);

    /// <summary>Checks that two runs of a projection have their common values in the same order.</summary>
    public void CheckRepeated(IReadOnlyList<int> live, IReadOnlyList<int> rebuilt)
    {
        var (first, second) = (live.Intersect(rebuilt).ToList(), rebuilt.Intersect(live).ToList());
        if (first.Count > 0)
            run.Count("order of a rebuild checked");
        if (first.Zip(second).Where(static pair => pair.First != pair.Second).ToList() is [var (was, now), ..])
            run.Fail(Violations.EventOrder, $"{subject} has got {was} before {now}, and its rebuild the other way round.");
    }

    /// <summary>Checks that a write follows those that were acknowledged before it. With skewed clocks, only those of its node.</summary>
    public void CheckCauses(IReadOnlyList<int> applied)
    {
        var positions = applied.Distinct().Index().ToDictionary(static one => one.Item, static one => one.Index);
        var writes = (
            from operation in log.Operations
            let found = operation.Steps.SelectMany(static step => step.Values).Where(positions.ContainsKey).Select(one => positions[one])
            where found.Any()
            select (Operation: operation, First: found.Min(), Last: found.Max())).ToList();
        foreach (var cause in writes.Where(static write => HasPublished(write.Operation)))
        {
            var acknowledged = cause.Operation.Attempts[0];
            foreach (var (later, _, _) in writes.Where(write => write.First < cause.Last))
            {
                var isOfOneNode = later.Attempts.TrueForAll(attempt => attempt.Sender == acknowledged.Sender);
                if (later.Attempts[0].SentPosition > acknowledged.AnsweredPosition && (isOfOneNode || !run.HasSkewedClocks))
                    run.Fail(Violations.EventOrder, $"{subject} has got {later} before {cause.Operation}.");
            }
        }
    }

    /// <summary>Returns true if the first attempt has made the write, and was answered after all its events were published.</summary>
    private static bool HasPublished(Operation write) => write.Attempts[0] is { Answer.IsDone: true } first
        && write.Attempts.Skip(1).All(retry => retry.SentPosition > first.AnsweredPosition)
        && (write.Steps.Count == 1 || first.AnsweredAt - first.SentAt < MaxPublishingWait);
}
