namespace Akka.Smr.Ledger.Verification;

/// <summary>The result of a successful audit.</summary>
/// <param name="Checkpoint">The checkpoint whose entries were verified.</param>
public sealed record LedgerAuditReport(LedgerCheckpoint Checkpoint)
{
    /// <summary>The number of origins. Entries may have been lost before each but the first.</summary>
    public long Origins { get; init; }

    /// <summary>The number of changes of the policy.</summary>
    public long PolicyChanges { get; init; }

    /// <summary>The number of interruptions in the events that the ledger follows.</summary>
    public long Gaps { get; init; }

    /// <summary>The number of applied transactions.</summary>
    public long AppliedTransactions { get; init; }

    /// <summary>The number of transactions that were not applied because one of their reads had changed.</summary>
    public long Conflicts { get; init; }
}
