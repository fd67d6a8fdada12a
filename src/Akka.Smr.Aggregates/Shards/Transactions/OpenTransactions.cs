using System.Collections.Immutable;
using Akka.Smr.Aggregates.Protocol.Transactions;

namespace Akka.Smr.Aggregates.Shards.Transactions;

/// <summary>
/// An aggregate's part in open transactions. It is stored in the aggregate's record, so it reaches snapshots, disks, backups and other
/// shards in the same way as the state. A replicated timer runs while there is a lock, and another while there are commits.
/// </summary>
/// <param name="Lock">The lock; null for none.</param>
/// <param name="Commits">The commits that have this aggregate as their home, and that some participant may not have applied.</param>
internal sealed record OpenTransactions(AggregateLock? Lock, ImmutableList<CommitRecord> Commits)
{
    public const string LockTimerPrefix = "lock:";
    public const string CommitsTimerPrefix = "commits:";

    public static OpenTransactions None { get; } = new(null, []);

    public bool IsEmpty => Lock is null && Commits.IsEmpty;

    public CommitRecord? CommitOf(AttemptId attempt) => Commits.Find(commit => commit.Attempt == attempt);

    public IEnumerable<OpenPart> Describe(string id, bool isOfLock, int shard) => isOfLock
        ? Lock is { } held ? [new OpenPart(id, held.Transaction, held.Attempt, held.Ticket, held.Home, held.Results.Count)] : []
        : Commits.Select(commit => new OpenPart(id, commit.Transaction, commit.Attempt, commit.Stamp, Home: null, commit.Tickets.Count)
        {
            Outcome = commit.AsReply(shard),
        });
}

/// <summary>The lock of an aggregate, with the result of its steps. Nothing else changes the aggregate until the lock ends.</summary>
/// <param name="Attempt">The attempt that holds it.</param>
/// <param name="Transaction">The transaction's id.</param>
/// <param name="Home">The aggregate at which the outcome is decided.</param>
/// <param name="Ticket">The stamp of the entry that took it.</param>
/// <param name="Results">The results of the steps, for a repeated request.</param>
internal sealed record AggregateLock(
    AttemptId Attempt, string Transaction, AggregateAddress Home, long Ticket, IReadOnlyList<StepResult> Results)
{
    /// <summary>The serialized <see cref="AggregateChange"/>s, whose events, timers and effects take effect with the commit.</summary>
    public IReadOnlyList<byte[]> Changes { get; init; } = [];

    /// <summary>The aggregate's record after those changes; null if there are none, or if it does not exist then.</summary>
    public AggregateRecord? Staged { get; init; }

    public bool HasChanges => Changes.Count > 0;
}

/// <summary>The record of a commit at its home.</summary>
/// <param name="Attempt">The attempt that has committed.</param>
/// <param name="Transaction">The transaction's id.</param>
/// <param name="Stamp">The stamp of the commit.</param>
/// <param name="Tickets">The locks whose changes are committed.</param>
internal sealed record CommitRecord(AttemptId Attempt, string Transaction, long Stamp, IReadOnlyList<Ticket> Tickets)
{
    public TransactionReply AsReply(int shard) =>
        new(ReplyStatus.Done) { Attempt = Attempt, Stamp = Stamp, Shard = shard, Tickets = Tickets };
}
