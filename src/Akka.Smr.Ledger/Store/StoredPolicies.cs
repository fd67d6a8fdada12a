using System.Text;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Formats;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Store;

/// <summary>
/// The replicated policy. A change is approved by a quorum of both the old and the new keys, so it cannot name keys that no member has. It
/// then becomes an entry, which the old keys sign in one last checkpoint. That checkpoint lets a verifier follow the change.
/// </summary>
internal sealed class StoredPolicies(Table<string, byte[]> meta, Table<long, byte[]> changes, StoredTree tree, StateMachineApi api)
{
    private const string SigningKey = "policy.signing";
    private const string LatestKey = "policy.latest";
    private const string ApprovedKey = "policy.approved";

    // Parsing validates each key, which costs as much as checking a signature.
    private readonly Dictionary<string, (byte[] Row, LedgerPolicy Policy)> _parsed = [];

    /// <summary>The policy for checkpoints.</summary>
    public LedgerPolicy? Signing => Read(SigningKey);

    /// <summary>The last policy in the entries, which applies to transactions.</summary>
    public LedgerPolicy? Latest => Read(LatestKey);

    public bool HasApprovedChange => meta.Contains(ApprovedKey);

    /// <summary>True if the current command may end an origin with a policy.</summary>
    public bool MayEndOrigin => api.CommandHas(Feature.LedgerWitnesses);

    /// <summary>Parses the policy in a command. All other rules for witnesses depend on such a policy, and so on this gate.</summary>
    public LedgerPolicy ParseProposed(string text) => PolicyParser.Parse(text, api.CommandHas(Feature.LedgerWitnesses));

    public Policies Describe(Head head) => new() { Signing = Signing?.Text ?? "", Latest = Latest?.Text ?? "", Hash = head.PoliciesHash };

    public IMessage Read(GetPolicyChange query) =>
        PolicyChange.Parser.ParseFrom(changes.Get(query.Version) ?? []) is { Note.Length: > 0 } change ? change : new Missing();

    /// <summary>
    /// Sets the policy without the consent of earlier keys, so no verifier follows the change. A majority of the members must propose it,
    /// and a ledger with entries takes only a later version.
    /// </summary>
    public bool TryReplace(Head head, LedgerPolicy policy, string member, int members)
    {
        var hash = head.Replacements[member] = Statements.HashOf(policy.Text);
        if (policy.Text == Signing?.Text || 2 * head.Replacements.Values.Count(hash.Equals) <= members)
            return false;
        if (tree.Size > 0 && Latest is { } latest
            && (policy.Origin != latest.Origin || (policy.Version <= latest.Version && policy.Text != latest.Text)))
            return false;

        meta.Remove(ApprovedKey);
        head.Approvals.Clear();
        head.BaseVersion = policy.Version;
        Store(head, policy, policy);
        return true;
    }

    public void Approve(Head head, ApprovePolicy command)
    {
        var next = ParseProposed(command.Policy);
        if (Signing is not { } current || next.Origin != current.Origin || next.Version != current.Version + 1)
            return;
        var approval = new Approval { PublicKey = command.PublicKey, PolicyHash = Statements.HashOf(next.Text) };
        var key = current.Signers.Concat(next.Signers).FirstOrDefault(one => IsOf(one, approval));
        if (key?.Verify(Statements.OfApproval(approval.PolicyHash), command.Signature.Span) != true)
            throw new InvalidOperationException("The approval is not signed by a key of the current or the next policy.");

        // Any client can make up a policy and keys for it, so only those that a current key has approved take up space.
        List<Approval> all = [.. head.Approvals.Where(other => other.PublicKey != approval.PublicKey), approval];
        head.Approvals.Clear();
        head.Approvals.Add(all.Where(one => Count(current, one.PolicyHash) > 0));
        if (Latest!.Version == current.Version && !HasApprovedChange
            && Count(current, approval.PolicyHash) >= current.Quorum && Count(next, approval.PolicyHash) >= next.Quorum)
            meta[ApprovedKey] = Encoding.UTF8.GetBytes(next.Text);

        int Count(LedgerPolicy policy, ByteString hash) =>
            policy.Signers.Count(signer => all.Exists(one => one.PolicyHash == hash && IsOf(signer, one)));
    }

    /// <summary>Appends an approved change, just before a round starts.</summary>
    public void AppendApproved(Head head)
    {
        if (Read(ApprovedKey) is not { } next)
            return;
        meta.Remove(ApprovedKey);
        changes[next.Version] = new PolicyChange { Index = tree.Append(ReservedEntries.Policy(next)) }.ToByteArray();
        Store(head, Signing!, next);
    }

    /// <summary>Retires the old keys if they have just signed a change.</summary>
    public bool TryRetire(Head head, LedgerCheckpoint checkpoint)
    {
        var latest = Latest!;
        if (latest.Version == Signing!.Version)
            return false;
        var change = PolicyChange.Parser.ParseFrom(changes[latest.Version]);
        change.Note = checkpoint.ToString();
        changes[latest.Version] = change.ToByteArray();
        head.Approvals.Clear();
        Store(head, latest, latest);
        return true;
    }

    private static bool IsOf(VerifyingKey key, Approval approval) => key.Bytes.Span.SequenceEqual(approval.PublicKey.Span);

    private void Store(Head head, LedgerPolicy signing, LedgerPolicy latest)
    {
        (meta[SigningKey], meta[LatestKey]) = (Encoding.UTF8.GetBytes(signing.Text), Encoding.UTF8.GetBytes(latest.Text));
        head.PoliciesHash = Statements.HashOf(signing.Text + latest.Text);
    }

    private LedgerPolicy? Read(string key)
    {
        if (meta.Get(key) is not { } row)
            return null;
        if (!_parsed.TryGetValue(key, out var known) || !row.AsSpan().SequenceEqual(known.Row))
            _parsed[key] = known = (row, LedgerPolicy.Parse(Encoding.UTF8.GetString(row)));
        return known.Policy;
    }
}
