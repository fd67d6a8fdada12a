using Akka.Smr.Ledger.Verification.Formats;
using Akka.Smr.Ledger.Verification.Transactions;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Verification;

/// <summary>The content of a transaction's entry. A proof covers conflicts too, so check <see cref="IsApplied"/>.</summary>
public sealed class TransactionEntry
{
    private readonly SignedTransaction _transaction;
    private readonly int _changedRead;

    private TransactionEntry(ReadOnlySpan<byte> entry) => (_transaction, _changedRead) = SignedTransaction.FromEntry(entry);

    /// <summary>The simple name of the transaction's type.</summary>
    public string Type => _transaction.Proposal.Type;

    /// <summary>The transaction, as JSON.</summary>
    public string Arguments => _transaction.Proposal.Arguments.ToStringUtf8();

    /// <summary>The name of the key that signed the proposal; empty if it is anonymous.</summary>
    public string Client => _transaction.Proposal.Client;

    /// <summary>True if the writes took effect.</summary>
    public bool IsApplied => _changedRead == 0;

    /// <summary>Names the read that had changed since the endorsement; null if the transaction was applied.</summary>
    public string? Conflict => IsApplied ? null : Execution.Reads[_changedRead - 1] switch
    {
        { Limit: 0 } lookup => $"The key \"{lookup.Key}\" had changed.",
        var scan => $"The range from \"{scan.Key}\" to \"{scan.End}\" had changed.",
    };

    internal Execution Execution => _transaction.Execution;

    /// <summary>Returns true if an entry is a transaction.</summary>
    public static bool Is(ReadOnlySpan<byte> entry) => entry.StartsWith(ReservedEntries.TransactionHeader);

    /// <summary>Parses an entry without verifying it.</summary>
    /// <exception cref="LedgerVerificationException">The entry is not a transaction.</exception>
    public static TransactionEntry Parse(ReadOnlySpan<byte> entry)
    {
        try
        {
            return Is(entry) && new TransactionEntry(entry) is var parsed && parsed._changedRead <= parsed.Execution.Reads.Count
                ? parsed
                : throw Malformed();
        }
        catch (InvalidProtocolBufferException)
        {
            throw Malformed();
        }

        static LedgerVerificationException Malformed() => new(LedgerFailure.Malformed, "The entry is not a well-formed transaction.");
    }

    /// <summary>Returns the type, the arguments and the verdict.</summary>
    public override string ToString() => $"{Type} {Arguments} was {(IsApplied ? "applied." : $"not applied. {Conflict}")}";
}
