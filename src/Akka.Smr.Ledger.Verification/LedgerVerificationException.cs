namespace Akka.Smr.Ledger.Verification;

/// <summary>The reasons for which a verification fails.</summary>
public enum LedgerFailure
{
    /// <summary>A key, policy, checkpoint, proof or tile does not have its format, or is too large.</summary>
    Malformed,

    /// <summary>A checkpoint belongs to another ledger, or lacks the signatures that the policy requires.</summary>
    Untrusted,

    /// <summary>An entry or a hash does not lead to the signed root, or the source does not have it.</summary>
    Mismatch,

    /// <summary>The source has an earlier checkpoint, and lacks the verifier's tree. It lags, or has lost entries.</summary>
    Stale,

    /// <summary>Two signed checkpoints of one origin contradict each other.</summary>
    Fork,

    /// <summary>The ledger has a new origin, whose history lacks entries of an earlier checkpoint.</summary>
    Loss,

    /// <summary>A transaction in the ledger lacks its endorsements, or has the wrong verdict.</summary>
    InvalidTransaction,
}

/// <summary>Thrown when data of a ledger cannot be parsed or verified.</summary>
public sealed class LedgerVerificationException(LedgerFailure failure, string message) : Exception(message)
{
    /// <summary>The kind of failure.</summary>
    public LedgerFailure Failure => failure;

    /// <summary>The two signed checkpoints of a fork or a loss; otherwise empty.</summary>
    public IReadOnlyList<LedgerCheckpoint> Evidence { get; init; } = [];
}
