using Akka.Smr.Ledger.Verification.Formats;

namespace Akka.Smr.Ledger.Verification;

/// <summary>
/// The public keys of a ledger, and how many of them must sign. It has one setting on each line:
/// <code>
/// origin example.com/audit
/// version 1
/// quorum 2
/// signer n1+…
/// signer n2+…
/// signer n3+…
/// endorsers 2 n1 n2
/// client till+…
/// witnesses 1
/// witness witness.example+… https://witness.example
/// </code>
/// A line <c>after SIZE</c> starts a later version, which applies to larger checkpoints. A verifier adds it when it learns of a change.
/// </summary>
public sealed class LedgerPolicy
{
    internal LedgerPolicy()
    {
    }

    /// <summary>The ledger's name, with which the origin of each checkpoint starts.</summary>
    public string Origin { get; internal init; } = "";

    /// <summary>The version, from 1. Each change raises it by one.</summary>
    public long Version { get; internal init; }

    /// <summary>The number of signers that must sign a checkpoint.</summary>
    public int Quorum { get; internal init; }

    /// <summary>The keys of the members.</summary>
    public IReadOnlyList<VerifyingKey> Signers { get; internal init; } = [];

    /// <summary>The number of endorsers that must sign a transaction; by default the <see cref="Quorum"/>.</summary>
    public int EndorsementQuorum { get; internal init; }

    /// <summary>The signers that endorse transactions; by default all.</summary>
    public IReadOnlyList<VerifyingKey> Endorsers { get; internal init; } = [];

    /// <summary>The keys that may propose transactions. If there are none, proposals are anonymous.</summary>
    public IReadOnlyList<VerifyingKey> Clients { get; internal init; } = [];

    /// <summary>The outside witnesses. A ledger that has any changes its origin only at a fork.</summary>
    public IReadOnlyList<LedgerWitness> Witnesses { get; internal init; } = [];

    /// <summary>The number of witnesses that must cosign a checkpoint; by default a majority, and zero if there are none.</summary>
    public int WitnessQuorum { get; internal init; }

    /// <summary>The earlier versions, oldest first, each with the size of the last checkpoint to which it applies.</summary>
    internal IReadOnlyList<(LedgerPolicy Policy, long UpTo)> Earlier { get; private set; } = [];

    /// <summary>The canonical text of this version alone.</summary>
    internal string Text => field ??= Print(static witness => $"{witness}");

    /// <summary>The <see cref="Text"/> without the witnesses' URLs, in which two copies of a version may differ.</summary>
    internal string Rules => field ??= Print(static witness => $"{witness.Key}");

    /// <summary>Creates a policy with the default endorsers and no clients.</summary>
    /// <exception cref="LedgerVerificationException">The policy is invalid.</exception>
    public static LedgerPolicy Create(string origin, int quorum, IEnumerable<VerifyingKey> signers, long version = 1) => Parse(
        $"origin {PolicyParser.Format.Name(origin, "the origin")}\nversion {version}\nquorum {quorum}\n"
        + string.Concat(signers.Select(static key => $"signer {key}\n")));

    /// <summary>Parses a policy. Empty lines, and those that start with '#', are ignored.</summary>
    /// <exception cref="LedgerVerificationException">The policy is invalid.</exception>
    public static LedgerPolicy Parse(string text) => PolicyParser.Parse(text);

    /// <summary>Reads a policy from a file.</summary>
    /// <exception cref="LedgerVerificationException">The policy is invalid.</exception>
    public static LedgerPolicy Load(string file) => Parse(PolicyParser.Format.ReadFile(file));

    /// <summary>Returns the text of the policy, with its earlier versions.</summary>
    public override string ToString() => string.Concat(Earlier.Select(static one => $"{one.Policy.Text}\nafter {one.UpTo}\n")) + Text;

    internal VerifyingKey? SignerNamed(string name) => Signers.FirstOrDefault(key => key.Name == name);

    /// <summary>Returns the policy in which another version applies to the checkpoints above a size.</summary>
    internal LedgerPolicy FollowedBy(LedgerPolicy next, long after)
    {
        if (next.Origin != Origin || next.Version <= Version)
            throw PolicyParser.Format.Error($"the successor of version {Version} must have its origin and a higher version");
        var joined = (LedgerPolicy)next.MemberwiseClone();
        joined.Earlier = [.. Earlier, (this, after)];
        return joined;
    }

    internal LedgerPolicy? VersionNumbered(long version) =>
        Earlier.Select(static one => one.Policy).Append(this).FirstOrDefault(one => one.Version == version);

    /// <summary>Returns true if a checkpoint has the signatures and cosignatures that this version requires.</summary>
    internal bool IsCurrent(LedgerCheckpoint checkpoint) => IsSigned(checkpoint) && IsCosigned(checkpoint);

    /// <summary>Throws if a valid checkpoint has only retired keys. They vouch for old proofs, but not for the present.</summary>
    internal void CheckNotRetired(LedgerCheckpoint checkpoint)
    {
        if (Earlier.Count > 0 && !IsCurrent(checkpoint))
        {
            throw new LedgerVerificationException(
                LedgerFailure.Untrusted,
                $"The checkpoint of size {checkpoint.Size} is signed under a policy that was retired before version {Version}. "
                + "The source is an old copy of the ledger, or a forgery. Ask another member.");
        }
    }

    /// <summary>Throws unless a checkpoint is of this ledger, and is signed under a version that was not retired before its size.</summary>
    /// <param name="checkpoint">The checkpoint.</param>
    /// <param name="asEvidence">True to check only that the signers of any version have signed it.</param>
    internal void Check(LedgerCheckpoint checkpoint, bool asEvidence = false)
    {
        if (checkpoint.Origin != $"{Origin}/{checkpoint.OriginId}" || !LedgerPaths.IsOriginId(checkpoint.OriginId))
        {
            throw new LedgerVerificationException(
                LedgerFailure.Untrusted, $"The checkpoint has the origin {checkpoint.Origin}, but the policy is that of {Origin}.");
        }

        // Later keys sign a smaller tree after a loss.
        List<LedgerPolicy> valid = [.. Earlier.Where(one => asEvidence || checkpoint.Size <= one.UpTo).Select(one => one.Policy), this];
        if (valid.Exists(version => version.IsSigned(checkpoint) && (asEvidence || version.IsCosigned(checkpoint))))
            return;
        var problem = valid.Find(version => version.IsSigned(checkpoint)) is { } signed
            ? $"cosignatures of {signed.CountWitnesses(checkpoint)} witnesses, but version {signed.Version} of the policy requires "
                + $"{signed.WitnessQuorum}"
            : $"signatures of {valid[0].CountSigners(checkpoint)} signers, but version {valid[0].Version} of the policy requires "
                + $"{valid[0].Quorum}";
        throw new LedgerVerificationException(
            LedgerFailure.Untrusted,
            $"The checkpoint of size {checkpoint.Size} has valid {problem}. It was altered, or is signed under another version of the "
            + "policy.");
    }

    private bool IsSigned(LedgerCheckpoint checkpoint) => CountSigners(checkpoint) >= Quorum;

    private bool IsCosigned(LedgerCheckpoint checkpoint) => CountWitnesses(checkpoint) >= WitnessQuorum;

    private int CountSigners(LedgerCheckpoint checkpoint) => Signers.Count(key => key.HasSigned(checkpoint));

    private int CountWitnesses(LedgerCheckpoint checkpoint) => Witnesses.Count(witness => witness.CosignatureIn(checkpoint) is not null);

    private string Print(Func<LedgerWitness, string> describe) => $"origin {Origin}\nversion {Version}\nquorum {Quorum}\n"
        + string.Concat(Signers.Select(static key => $"signer {key}\n"))
        + $"endorsers {EndorsementQuorum} {string.Join(' ', Endorsers.Select(static key => key.Name))}\n"
        + string.Concat(Clients.Select(static key => $"client {key}\n"))
        + (WitnessQuorum > 0 ? $"witnesses {WitnessQuorum}\n" : "")
        + string.Concat(Witnesses.Select(witness => $"witness {describe(witness)}\n"));
}
