namespace Akka.Smr.Ledger;

/// <summary>
/// Thrown when an entry was committed, but no proof of it is available. Do not append it again: call <see cref="LedgerClient.Prove"/>
/// later, and compare the entry, which a restore may have lost.
/// </summary>
public sealed class LedgerProofException(long index, string reason) : Exception($"Entry {index} was committed, but has no proof. {reason}")
{
    /// <summary>The index at which the entry was committed.</summary>
    public long Index => index;
}
