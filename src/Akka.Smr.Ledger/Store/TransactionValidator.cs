using System.Security.Cryptography;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Transactions;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Store;

/// <summary>Validates and applies endorsed transactions. It runs no contract, so no deployment can change a verdict.</summary>
/// <param name="rounds">Appends the entries.</param>
/// <param name="policies">The policy.</param>
/// <param name="values">The contract's state.</param>
/// <param name="valueHashes">The hash of each value, so that the cost of repeating a read does not depend on their sizes.</param>
/// <param name="proposals">The index of the entry of each proposal, by its hash.</param>
/// <param name="counters">Single numbers by name.</param>
internal sealed class TransactionValidator(
    SigningRounds rounds, StoredPolicies policies, Table<string, byte[]> values, Table<string, byte[]> valueHashes,
    Table<byte[], long> proposals, Table<string, long> counters)
{
    private const string VersionKey = "state";

    /// <summary>The index of the last applied transaction.</summary>
    public long StateVersion => counters.Get(VersionKey);

    /// <summary>Checks the signatures. This is the command's compute step.</summary>
    public static (SignedTransaction Transaction, string? Violation) Check(SubmitTransaction command, LedgerPolicy? policy)
    {
        var transaction = new SignedTransaction(command.Envelope);
        return (transaction, policy is null ? "The ledger has no policy." : transaction.FindViolation(policy));
    }

    public IMessage Apply(SignedTransaction transaction, string? violation)
    {
        if (!rounds.IsOpen)
            return new NoOrigin();
        if (proposals.TryGet(transaction.Id, out var first))
            return new Validated { Index = first, IsRepeat = true };
        if (!transaction.IsFor(rounds.Head.Origin, policies.Latest!))
            return new Refused { Reason = "The transaction was for another origin or policy. Endorse it again.", IsOutdated = true };
        if (violation is not null)
            return new Refused { Reason = violation };

        // A conflict is recorded too. Otherwise a replay would succeed once the state has its earlier values again.
        var changed = transaction.FindChangedRead(Repeat);
        var index = proposals[transaction.Id] = rounds.Append(transaction.ToEntry(changed));
        if (changed == 0)
            Store(transaction.Execution.Writes, index);
        return new Validated { Index = index, ChangedRead = changed };
    }

    /// <summary>Returns a value in the form that endorsers sign. It names no proposal, so it cannot be submitted.</summary>
    public ContractResult Read(GetValue query)
    {
        var value = values.Get(query.Key);
        if (!valueHashes.Get(query.Key).AsSpan().SequenceEqual(value is null ? [] : SHA256.HashData(value)))
            throw new InvalidOperationException($"The answering replica's value of \"{query.Key}\" was altered. Replace that member.");
        var read = new StateRead { Key = query.Key };
        read.Digest = Repeat(read);
        var execution = new Execution { Reads = { read }, Reply = ByteString.CopyFrom(value ?? []) };
        return new ContractResult { Execution = execution.ToByteString(), StateVersion = StateVersion };
    }

    /// <summary>Returns the rows that a read finds in a table.</summary>
    public static IReadOnlyList<KeyValuePair<string, byte[]>> RowsOf(StateRead read, Table<string, byte[]> table) =>
        read.Limit == 0 ? (table.Get(read.Key) is { } value ? [new(read.Key, value)] : [])
        : string.CompareOrdinal(read.Key, read.End) < 0 ? table.Scan(read.Key, read.End, read.Limit)
        : [];

    private ByteString Repeat(StateRead read) =>
        SignedTransaction.DigestOf(RowsOf(read, valueHashes).Select(static row => (row.Key, row.Value)));

    private void Store(IEnumerable<StateWrite> writes, long index)
    {
        counters[VersionKey] = index;
        foreach (var write in writes)
        {
            if (write.Value.IsEmpty)
            {
                values.Remove(write.Key);
                valueHashes.Remove(write.Key);
            }
            else
            {
                (values[write.Key], valueHashes[write.Key]) = (write.Value.ToByteArray(), SHA256.HashData(write.Value.Span));
            }
        }
    }
}
