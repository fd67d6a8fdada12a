namespace Akka.Smr.Aggregates.History;

/// <summary>The result of <see cref="AggregateHistory.Purge"/>.</summary>
/// <param name="Remaining">One sentence for each feed or member that may still hold a copy, with the cause and the remedy.</param>
public sealed record PurgeReport(IReadOnlyList<string> Remaining)
{
    /// <summary>True if no feed, log or snapshot of a current member holds an aggregate that was erased before the call.</summary>
    public bool IsComplete => Remaining.Count == 0;
}
