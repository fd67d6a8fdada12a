using Akka.Smr.Aggregates.Protocol.Transactions;

namespace Akka.Smr.Aggregates.Protocol.Keys;

/// <summary>Finds the outcome of a transaction with a key when it is retried as number 1 of a session with that name.</summary>
/// <remarks>
/// Both calls have the same home, but a key's id depends on its owner, which the retry does not name. The home therefore tries the usual
/// owners: the transaction's aggregates, and the key itself. Only a key with another owner stores a mark, an empty row next to its outcome.
/// </remarks>
internal static class SessionCrossing
{
    /// <summary>Returns the id of the mark for number 1 of a session.</summary>
    public static UInt128 MarkOf(UInt128 numberId) => numberId ^ 1;

    /// <summary>Returns the owners whose keys need no mark.</summary>
    public static IEnumerable<AggregateAddress> UsualOwners(string key, AggregateAddress home, IEnumerable<AggregateAddress> aggregates) =>
        aggregates.Append(home).Append(home with { Id = key });

    /// <summary>Returns the ids of the keys that have a session's name and one of the <see cref="UsualOwners"/>.</summary>
    public static UInt128[] KeyIdsOf(string session, AggregateAddress home, IEnumerable<AggregateAddress> aggregates) =>
        [.. UsualOwners(session, home, aggregates).Distinct().Select(owner => RequestKey.IdOf(owner.Region, owner.Id, session))];

    /// <summary>Returns those ids for a message in the form of version 1.1.0; empty unless it belongs to number 1.</summary>
    /// <param name="name">The name of its client session, from <see cref="RequestKey.NameOf"/>.</param>
    /// <param name="region">The home's region.</param>
    /// <param name="message">The message. A commit names every aggregate that it changes.</param>
    public static UInt128[] KeyIdsOf(string name, string region, TransactionMessage message)
    {
        if (name is not [.. var session, RequestKey.NumberSeparator, '1'])
            return [];
        var aggregates = message is CommitSteps commit
            ? commit.Participants.Select(part => new AggregateAddress(region, part.Id))
                .Concat(commit.Tickets.Select(static ticket => ticket.Aggregate))
            : [];
        return KeyIdsOf(session, new AggregateAddress(region, message.Id), aggregates);
    }
}
