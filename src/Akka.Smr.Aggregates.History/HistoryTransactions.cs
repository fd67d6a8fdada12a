using System.Globalization;
using Akka.Persistence.Query;

namespace Akka.Smr.Aggregates.History;

/// <summary>Reads the id and the stamp of a transaction from the history, which keeps them as two tags of each of its events.</summary>
public static class HistoryTransactions
{
    private const string IdPrefix = "smr-transaction:";
    private const string StampPrefix = "smr-stamp:";

    /// <summary>Returns the tag of a transaction's events, with which a query by tag finds them in all regions of the journal.</summary>
    /// <param name="transactionId">The <see cref="TransactionResult.Id"/>.</param>
    public static string TagOf(string transactionId)
    {
        ArgumentException.ThrowIfNullOrEmpty(transactionId);
        return IdPrefix + transactionId;
    }

    /// <summary>Returns the <see cref="AggregateEvent.TransactionId"/> of an archived event; null if it has none.</summary>
    /// <param name="envelope">The event, from <see cref="AggregateHistory.ReadJournal"/>.</param>
    public static string? TransactionId(this EventEnvelope envelope) => Find(envelope, IdPrefix);

    /// <summary>Returns the <see cref="AggregateEvent.Stamp"/> of an archived event; zero if it has none.</summary>
    /// <param name="envelope">The event, from <see cref="AggregateHistory.ReadJournal"/>.</param>
    public static long TransactionStamp(this EventEnvelope envelope) =>
        long.TryParse(Find(envelope, StampPrefix), NumberStyles.None, CultureInfo.InvariantCulture, out var stamp) ? stamp : 0;

    /// <summary>Returns the tags of an event, followed by those of its transaction.</summary>
    internal static IEnumerable<string> TagsOf(AggregateEvent happened) => happened.TransactionId is { Length: > 0 } id
        ? happened.Tags.Union([TagOf(id), string.Create(CultureInfo.InvariantCulture, $"{StampPrefix}{happened.Stamp}")])
        : happened.Tags;

    internal static string? Find(EventEnvelope envelope, string prefix)
    {
        ArgumentNullException.ThrowIfNull(envelope);
        return envelope.Tags.LastOrDefault(tag => tag.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];
    }
}
