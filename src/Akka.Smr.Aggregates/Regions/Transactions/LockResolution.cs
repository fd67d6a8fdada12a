using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Routing;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>
/// The second phase of a transaction, which ends its locks. The caller's node runs it, and so does the leader of any shard whose lock or
/// record is overdue. Nothing is retried here, because such a shard reports again until its part is gone.
/// </summary>
internal static class LockResolution
{
    /// <summary>Ends a lock that no commit names or ever will.</summary>
    public static void Release(ITransactionHost host, AttemptId attempt, Ticket ticket)
    {
        var release = new FinishLock(ticket.Aggregate.Id, ticket.Stamp, IsCommitted: false) { Attempt = attempt, Stamp = host.LastStamp };
        host.Send(ticket.Aggregate.Region, release, session: null, static _ => { });
    }

    /// <summary>Returns the message that commits one lock of an outcome.</summary>
    public static FinishLock CommitOf(Ticket ticket, string homeRegion, TransactionReply outcome) =>
        new(ticket.Aggregate.Id, ticket.Stamp, IsCommitted: true)
        {
            Attempt = outcome.Attempt,
            Stamp = outcome.Stamp,
            Dependencies = [new Dependency(RegionGroups.NameOf(homeRegion, outcome.Shard), outcome.Stamp)],
        };

    /// <summary>Asks the home for the outcome of an attempt, and ends the locks accordingly.</summary>
    /// <param name="host">Sends the messages.</param>
    /// <param name="home">The attempt's home.</param>
    /// <param name="attempt">The attempt.</param>
    /// <param name="locks">The known locks. Each was taken before this call.</param>
    /// <param name="onResult">Receives the home's result; null for none.</param>
    public static void Resolve(
        ITransactionHost host, AggregateAddress home, AttemptId attempt, IReadOnlyList<Ticket> locks,
        Action<SmrResult<object?>>? onResult = null) =>
        host.Send(home.Region, new ResolveAttempt(home.Id) { Attempt = attempt }, session: null, result =>
        {
            // A commit that is forgotten also counts as aborted. Its own locks are gone by then, so their tickets match nothing.
            if (result.Value is TransactionReply { Status: ReplyStatus.Done or ReplyStatus.Aborted } outcome)
                Complete(host, home, outcome, locks);
            onResult?.Invoke(result);
        });

    /// <summary>
    /// Commits the locks that an outcome names, releases the other known ones, and finally has the home's record removed.
    /// </summary>
    /// <param name="host">Sends the messages.</param>
    /// <param name="home">The attempt's home.</param>
    /// <param name="outcome">The home's reply.</param>
    /// <param name="locks">The known locks.</param>
    /// <param name="onPublished">Runs when the last lock of the outcome has ended, if it has any.</param>
    public static void Complete(
        ITransactionHost host, AggregateAddress home, TransactionReply outcome, IReadOnlyList<Ticket> locks, Action? onPublished = null)
    {
        foreach (var ticket in locks)
        {
            if (!outcome.Tickets.Contains(ticket))
                Release(host, outcome.Attempt, ticket);
        }

        var receipts = new List<Dependency>(outcome.Tickets.Count);
        foreach (var ticket in outcome.Tickets)
        {
            var aggregate = ticket.Aggregate;
            host.Send(aggregate.Region, CommitOf(ticket, home.Region, outcome), session: null, result =>
            {
                if (result.Value is not TransactionReply { Status: ReplyStatus.Done } receipt)
                    return;
                receipts.Add(new Dependency(RegionGroups.NameOf(aggregate.Region, receipt.Shard), receipt.Stamp));
                if (receipts.Count == outcome.Tickets.Count)
                {
                    host.Forget(home, outcome.Attempt, receipts);
                    onPublished?.Invoke();
                }
            });
        }
    }
}
