using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Ledger;

/// <summary>The state of a ledger, as its members report it.</summary>
/// <param name="Checkpoint">The latest checkpoint; null before the first.</param>
/// <param name="Policy">The policy under which checkpoints are signed; null until a member has started.</param>
/// <param name="Problems">The members that refuse to sign, each with its reason.</param>
public sealed record LedgerStatus(LedgerCheckpoint? Checkpoint, LedgerPolicy? Policy, IReadOnlyDictionary<string, string> Problems)
{
    /// <summary>The current origin, which witnesses must know before it has a checkpoint; null while the members choose one.</summary>
    public string? Origin { get; init; }
}
