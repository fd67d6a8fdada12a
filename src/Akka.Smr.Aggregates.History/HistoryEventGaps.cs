using System.Globalization;
using Akka.Persistence.Query;

namespace Akka.Smr.Aggregates.History;

/// <summary>Shows where a migration has imported a snapshot in place of events. The history keeps that as a tag of the next one.</summary>
public static class HistoryEventGaps
{
    private const string Prefix = "smr-missing-before:";

    /// <summary>Returns the <see cref="AggregateEvent.MissingBefore"/> of an archived event; zero if it has none.</summary>
    /// <param name="envelope">The event, from <see cref="AggregateHistory.ReadJournal"/>.</param>
    public static long MissingBefore(this EventEnvelope envelope) =>
        long.TryParse(HistoryTransactions.Find(envelope, Prefix), NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            ? count
            : 0;

    /// <summary>Returns true if the tags of a row show a gap before it.</summary>
    internal static bool IsIn(IEnumerable<string> tags) => tags.Any(static tag => tag.StartsWith(Prefix, StringComparison.Ordinal));

    /// <summary>Returns the tag for the gap before an event, if there is one.</summary>
    internal static IEnumerable<string> TagsOf(AggregateEvent happened) =>
        happened.MissingBefore > 0 ? [string.Create(CultureInfo.InvariantCulture, $"{Prefix}{happened.MissingBefore}")] : [];
}
