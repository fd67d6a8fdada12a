using Akka.Smr.Ledger.Contracts;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Ledger;

/// <summary>The outcome of a transaction, with the proof that the ledger has it.</summary>
public sealed class LedgerVerdict
{
    private readonly TransactionEntry _transaction;

    internal LedgerVerdict(byte[] entry, LedgerProof proof) => (Entry, Proof, _transaction) = (entry, proof, TransactionEntry.Parse(entry));

    /// <inheritdoc cref="TransactionEntry.IsApplied" />
    public bool IsApplied => _transaction.IsApplied;

    /// <inheritdoc cref="TransactionEntry.Conflict" />
    public string? Conflict => _transaction.Conflict;

    /// <summary>The entry with the transaction and its verdict. A verifier reads it with <see cref="TransactionEntry.Parse"/>.</summary>
    public ReadOnlyMemory<byte> Entry { get; }

    /// <summary>The proof of the entry.</summary>
    public LedgerProof Proof { get; }

    /// <summary>Returns the reply of the contract's handler.</summary>
    /// <exception cref="InvalidOperationException">The transaction was not applied.</exception>
    public T? Reply<T>() => IsApplied
        ? ContractJson.Read<T>(_transaction.Execution.Reply.Span)
        : throw new InvalidOperationException($"The transaction has no reply, because it was not applied. {Conflict} Submit a new one.");
}
