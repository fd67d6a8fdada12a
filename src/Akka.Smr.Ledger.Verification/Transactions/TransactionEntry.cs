using System.Text.Json;
using Akka.Smr.Ledger.Verification.Formats;
using Akka.Smr.Ledger.Verification.Json;
using Akka.Smr.Ledger.Verification.Transactions;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Verification;

/// <summary>The content of a transaction's entry. A proof covers conflicts too, so check <see cref="IsApplied"/>.</summary>
public sealed class TransactionEntry
{
    private static readonly JsonSerializerOptions Options =
        ContractReader.Stable(new EnumNameConverter(nameOf: static _ => null, NameDeclarations.EnumValueOf));

    private readonly SignedTransaction _transaction;
    private readonly int _changedRead;

    private TransactionEntry(ReadOnlySpan<byte> entry) => (_transaction, _changedRead) = SignedTransaction.FromEntry(entry);

    /// <summary>The simple name of the transaction's type. It may be a former name, which <see cref="HasType"/> allows for.</summary>
    public string Type => _transaction.Proposal.Type;

    /// <summary>The transaction, as JSON. Its format depends on the feature level; <see cref="ReadArguments"/> reads each.</summary>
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

    /// <summary>Returns true if the transaction was proposed under the simple name of a type, or under its <c>[FormerName]</c>.</summary>
    /// <typeparam name="T">The type of transaction.</typeparam>
    public bool HasType<T>()
    {
        // Only the plain format has the current name of a renamed type. In the other, that name may be another type's former name.
        var formerNames = NameDeclarations.FormerSimpleNames(typeof(T)).ToList();
        var mayHaveCurrentName = formerNames.Count == 0 || _transaction.Proposal.JsonFormat == 0;
        return formerNames.Contains(Type) || (mayHaveCurrentName && Type == typeof(T).Name);
    }

    /// <summary>
    /// Deserializes the <see cref="Arguments"/> as a contract does. It reads enums from numbers and from names, includes public fields, and
    /// follows <c>[FormerName]</c>, <c>[DroppedMember]</c> and the attributes of System.Text.Json. It does not check <see cref="Type"/>.
    /// </summary>
    /// <typeparam name="T">The application's type of the transaction, or a type with the same members.</typeparam>
    /// <exception cref="JsonException">The arguments do not fit the type. For example, they have a member that the type lacks.</exception>
    public T ReadArguments<T>() => ContractReader.Read(_transaction.Proposal.Arguments.Span, typeof(T), Options) is T arguments
        ? arguments
        : throw new JsonException($"The arguments of this {Type} are not a {typeof(T)}. Check the type with HasType first.");

    /// <summary>Returns the type, the arguments and the verdict.</summary>
    public override string ToString() => $"{Type} {Arguments} was {(IsApplied ? "applied." : $"not applied. {Conflict}")}";
}
