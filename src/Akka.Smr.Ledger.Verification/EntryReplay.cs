using System.Security.Cryptography;
using Akka.Smr.Ledger.Verification.Formats;
using Akka.Smr.Ledger.Verification.Transactions;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Verification;

/// <summary>Replays a ledger's own entries, and checks the verdict on each transaction. It needs no contract.</summary>
internal sealed class EntryReplay(LedgerCheckpoint checkpoint, LedgerPolicy trusted)
{
    private readonly SortedSet<string> _keys = new(StringComparer.Ordinal);
    private readonly Dictionary<string, byte[]> _valueHashes = [];
    private readonly HashSet<string> _proposals = [];
    private LedgerPolicy? _policy;
    private string _origin = "";

    private LedgerAuditReport Report { get; set; } = new(checkpoint);

    public LedgerAuditReport Finish() => _policy is null || _policy.Rules == trusted.Rules ? Report : throw Untrusted(_policy);

    public void Apply(long index, ReadOnlySpan<byte> entry)
    {
        if (entry.StartsWith(ReservedEntries.OriginHeader))
        {
            (_origin, var policy) = ReservedEntries.ParseOrigin(entry);
            Report = Report with { Origins = Report.Origins + 1 };
            Adopt(policy);
        }
        else if (entry.StartsWith(ReservedEntries.PolicyHeader))
        {
            Adopt(ReservedEntries.ParsePolicy(entry));
        }
        else if (entry.StartsWith(ReservedEntries.GapHeader))
        {
            Report = Report with { Gaps = Report.Gaps + 1 };
        }
        else if (entry.StartsWith(ReservedEntries.TransactionHeader))
        {
            if (Replay(entry) is { } problem)
                throw new LedgerVerificationException(LedgerFailure.InvalidTransaction, $"Entry {index} is invalid. {problem}");
        }
        else if (LedgerEntry.IsReserved(entry))
        {
            throw new LedgerVerificationException(
                LedgerFailure.Malformed, $"Entry {index} is of a kind that this version cannot check. Upgrade the auditor.");
        }
    }

    private LedgerVerificationException Untrusted(LedgerPolicy policy) => new(
        LedgerFailure.Untrusted,
        $"The ledger has used a version {policy.Version} of its policy that does not match the trusted policy, whose last version is "
        + $"{trusted.Version}. Ask its operator for the policy, and compare the two.");

    // The trusted keys vouch for the versions before the first one that the auditor knows.
    private void Adopt(LedgerPolicy policy)
    {
        var expected = trusted.VersionNumbered(policy.Version) ?? (_policy?.Version == policy.Version ? _policy : policy);
        if (policy.Rules != expected.Rules || policy.Version > trusted.Version || policy.Version < _policy?.Version)
            throw Untrusted(policy);
        if (_policy is not null && _policy.Rules != policy.Rules)
            Report = Report with { PolicyChanges = Report.PolicyChanges + 1 };
        _policy = policy;
    }

    /// <summary>Returns why a transaction's entry is invalid; null if it is valid.</summary>
    private string? Replay(ReadOnlySpan<byte> entry)
    {
        (SignedTransaction Transaction, int ChangedRead) recorded;
        try
        {
            recorded = SignedTransaction.FromEntry(entry);
        }
        catch (InvalidProtocolBufferException)
        {
            return "The transaction cannot be parsed.";
        }

        var transaction = recorded.Transaction;
        if (_policy is null || !transaction.IsFor(_origin, _policy))
            return "The transaction was endorsed for another origin or policy.";
        if (transaction.FindViolation(_policy) is { } violation)
            return violation;
        if (!_proposals.Add(Convert.ToBase64String(transaction.Id)))
            return "The ledger already has its proposal.";
        if (transaction.FindChangedRead(Repeat) is var changed && changed != recorded.ChangedRead)
            return $"Its verdict is {Verdict(recorded.ChangedRead)}, but must be {Verdict(changed)}.";
        Report = changed > 0
            ? Report with { Conflicts = Report.Conflicts + 1 }
            : Report with { AppliedTransactions = Report.AppliedTransactions + 1 };
        foreach (var write in changed > 0 ? [] : transaction.Execution.Writes)
            Store(write);
        return null;

        static string Verdict(int read) => read == 0 ? "\"applied\"" : $"\"conflict in read {read}\"";
    }

    private void Store(StateWrite write)
    {
        if (write.Value.IsEmpty)
        {
            _keys.Remove(write.Key);
            _valueHashes.Remove(write.Key);
            return;
        }

        _keys.Add(write.Key);
        _valueHashes[write.Key] = SHA256.HashData(write.Value.Span);
    }

    private ByteString Repeat(StateRead read)
    {
        var keys = read.Limit == 0 ? _keys.GetViewBetween(read.Key, read.Key)
            : string.CompareOrdinal(read.Key, read.End) >= 0 ? []
            : _keys.GetViewBetween(read.Key, read.End).Where(key => key != read.End).Take(read.Limit);
        return SignedTransaction.DigestOf(keys.Select(key => (key, _valueHashes[key])));
    }
}
