namespace Akka.Smr.Ledger.Verification;

/// <summary>Provides the checkpoint, tiles and policy changes of a ledger. A verifier does not trust it.</summary>
public interface ILedgerSource
{
    /// <summary>Returns a resource, or null if it does not exist.</summary>
    /// <param name="path">The path below the ledger's URL, such as <c>checkpoint</c>.</param>
    /// <param name="maxBytes">The size above which the resource is malformed, and need not be read.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    Task<byte[]?> Fetch(string path, int maxBytes, CancellationToken cancellationToken = default);
}
