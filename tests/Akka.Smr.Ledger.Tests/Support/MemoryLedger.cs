using System.Security.Cryptography;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Trees;

namespace Akka.Smr.Ledger.Tests.Support;

/// <summary>A source that signs and serves whatever a test gives it. Its hashes follow the definition in RFC 6962 directly.</summary>
internal sealed class MemoryLedger(IEnumerable<byte[]> entries, string originId = "1") : ILedgerSource
{
    private readonly Dictionary<LeafRange, byte[]> _hashes = [];

    public List<byte[]> Entries { get; } = [.. entries];

    public Func<string, byte[]?, byte[]?> Alter { get; set; } = static (_, bytes) => bytes;

    public static MemoryLedger Of(int size, int changed = -1, string originId = "1") =>
        new(Enumerable.Range(0, size).Select(index => Bytes(index == changed ? "other" : $"entry {index}")), originId);

    public byte[] HashOf(LeafRange node)
    {
        if (_hashes.TryGetValue(node, out var known))
            return known;
        var left = 1;
        while (2 * left < node.Count)
            left *= 2;
        return _hashes[node] = SHA256.HashData(node.Count switch
        {
            0 => [],
            1 => [0, .. Entries[(int)node.Start]],
            _ => [1, .. HashOf(node with { End = node.Start + left }), .. HashOf(node with { Start = node.Start + left })],
        });
    }

    public byte[] Root(long size) => HashOf(new LeafRange(0, size));

    public LedgerCheckpoint Checkpoint(long size, params SigningKey[] keys)
    {
        var unsigned = LedgerCheckpoint.Unsigned($"{Origin}/{originId}", size, Root(size));
        return unsigned.With((keys.Length > 0 ? keys : [Key("n1"), Key("n2")]).Select(key => key.SignatureLines(unsigned)));
    }

    public LedgerProof Proof(long index, long size, params SigningKey[] keys) =>
        new(index, Merkle.InclusionPath(index, size).ConvertAll(HashOf), Checkpoint(size, keys));

    public Task<byte[]?> Fetch(string path, int maxBytes, CancellationToken cancellationToken = default) => Task.FromResult(Alter(
        path,
        path == "checkpoint" ? Bytes($"{Checkpoint(Entries.Count)}")
        : Tile.Parse(path.Split('/', 2)[1], Entries.Count) is not { } tile ? null
        : [.. Enumerable.Range(0, tile.Width).Select(tile.NodeAt).SelectMany(node => tile.IsBundle ? Framed(node) : HashOf(node))]));

    private byte[] Framed(LeafRange leaf)
    {
        var entry = Entries[(int)leaf.Start];
        return [(byte)(entry.Length >> 8), (byte)entry.Length, .. entry];
    }
}
