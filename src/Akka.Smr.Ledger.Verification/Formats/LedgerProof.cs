using Akka.Smr.Ledger.Verification.Formats;
using Akka.Smr.Ledger.Verification.Trees;

namespace Akka.Smr.Ledger.Verification;

/// <summary>The proof that an entry is in a ledger, in the format of c2sp.org/tlog-proof. It can be verified offline.</summary>
public sealed class LedgerProof
{
    private const string Header = "c2sp.org/tlog-proof@v1";
    private const int MaxHashes = 63;

    internal LedgerProof(long index, IReadOnlyList<byte[]> path, LedgerCheckpoint checkpoint, byte[]? extra = null) =>
        (Index, Path, Checkpoint, Extra) = (index, path, checkpoint, extra);

    /// <summary>The position of the entry, from 0.</summary>
    public long Index { get; }

    /// <summary>The checkpoint to whose root the proof leads.</summary>
    public LedgerCheckpoint Checkpoint { get; }

    internal static TextFormat Format { get; } = new("proof", 256 << 10);

    internal IReadOnlyList<byte[]> Path { get; }

    /// <summary>Data that the proof does not authenticate. The proof of a policy carries its entry here.</summary>
    internal byte[]? Extra { get; }

    /// <summary>Parses a proof without verifying it.</summary>
    /// <exception cref="LedgerVerificationException">The proof is malformed.</exception>
    public static LedgerProof Parse(string text)
    {
        if (Format.Bounded(text).Split("\n\n", 2) is not [var head, var note] || head.Split('\n') is not [Header, _, ..] all)
            throw Format.Error($"it must have the line {Header}, an index, hashes, an empty line and a checkpoint");
        var extra = all[1].Split(' ', 2) is ["extra", var encoded] ? Format.Base64(encoded, "the extra data") : null;
        if (all[(extra is null ? 1 : 2)..] is not [var first, .. var hashes] || first.Split(' ', 2) is not ["index", var index])
            throw Format.Error("it has no index line");
        if (hashes.Length > MaxHashes)
            throw Format.Error($"it has more than {MaxHashes} hashes");
        var path = Array.ConvertAll(hashes, static hash => Format.Hash(hash, "each hash"));
        return new LedgerProof(Format.Number(index, "the index"), path, LedgerCheckpoint.Parse(note), extra);
    }

    /// <summary>Reads a proof from a file without verifying it.</summary>
    /// <exception cref="LedgerVerificationException">The proof is malformed.</exception>
    public static LedgerProof Load(string file) => Parse(Format.ReadFile(file));

    /// <summary>Returns the text of the proof.</summary>
    public override string ToString() => $"{Header}\n{(Extra is null ? "" : $"extra {Convert.ToBase64String(Extra)}\n")}index {Index}\n"
        + $"{string.Concat(Path.Select(static hash => $"{Convert.ToBase64String(hash)}\n"))}\n{Checkpoint}";

    internal bool Includes(byte[] leaf) => Checkpoint.HasRoot(Merkle.RootFromInclusion(leaf, Index, Checkpoint.Size, Path));
}
