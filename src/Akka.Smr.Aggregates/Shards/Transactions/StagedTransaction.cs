using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Shards.Transactions;

/// <summary>A change of the transaction protocol, with its results.</summary>
internal sealed record StagedTransaction(TransactionChange Change)
{
    public List<StagedPart> Parts { get; } = new(2);
}

/// <summary>The change to one aggregate, with its result.</summary>
/// <param name="Change">The change.</param>
/// <param name="Before">The aggregate's transactions before it.</param>
/// <param name="LastImported">The last imported event of the aggregate before it.</param>
internal sealed record StagedPart(PartChange Change, OpenTransactions Before, long LastImported)
{
    /// <summary>The aggregate's record before it, without transactions; null if the aggregate did not exist.</summary>
    public AggregateRecord? Replaced { get; init; }

    public AggregateRecord? After { get; set; }

    /// <summary>The changes of steps that take effect now, with the id and stamp of their transaction; null for none.</summary>
    public (List<AggregateChange> Changes, string Transaction, long Stamp)? Applied { get; set; }

    public List<PendingTell>? Tells { get; init; }
}
