using System.Buffers.Binary;
using Akka.Smr.Ledger.Verification.Formats;

namespace Akka.Smr.Ledger.Verification.Trees;

/// <summary>
/// Reads the tree of one checkpoint from an untrusted source, and returns only what leads to its root. The partial tiles together give the
/// root, each full tile gives a hash in the tile above it, and each entry gives a hash in a lowest tile. It holds two tiles for each level.
/// </summary>
internal sealed class TileReader
{
    private readonly ILedgerSource _source;
    private readonly LedgerCheckpoint _checkpoint;
    private readonly CancellationToken _cancellation;
    private readonly Dictionary<(int Level, int Width), (long Index, byte[] Hashes)> _tiles = [];

    // What precedes a tile's path in this source; null until the first tile is found.
    private string? _prefix;

    private TileReader(ILedgerSource source, LedgerCheckpoint checkpoint, CancellationToken cancellation) =>
        (_source, _checkpoint, _cancellation) = (source, checkpoint, cancellation);

    public static async Task<TileReader> Open(ILedgerSource source, LedgerCheckpoint checkpoint, CancellationToken cancellation)
    {
        var reader = new TileReader(source, checkpoint, cancellation);
        return checkpoint.HasRoot(await reader.HashOf(new LeafRange(0, checkpoint.Size)).ConfigureAwait(false))
            ? reader
            : throw reader.Mismatch("A partial tile");
    }

    public async Task<byte[]> HashOf(LeafRange node)
    {
        List<byte[]> parts = [];
        foreach (var part in node.CompleteParts())
        {
            var (level, height) = Math.DivRem(part.Height, Tile.Height);
            var (index, position) = Math.DivRem(part.Start >> (level * Tile.Height), Tile.FullWidth);
            var hashes = await HashesOf(Tile.In(_checkpoint.Size, level, index)).ConfigureAwait(false);
            parts.Add(Merkle.RootOf(hashes.AsSpan((int)position * Merkle.HashBytes, Merkle.HashBytes << height)));
        }

        return Merkle.Combine(parts);
    }

    public async Task<List<ReadOnlyMemory<byte>>> EntriesOf(long bundle)
    {
        var tile = Tile.In(_checkpoint.Size, 0, bundle);
        var hashes = await HashesOf(tile).ConfigureAwait(false);
        tile = tile with { IsBundle = true };
        var (bytes, width) = await Read(tile).ConfigureAwait(false);
        ReadOnlyMemory<byte> rest = bytes;
        List<ReadOnlyMemory<byte>> entries = [];
        for (var i = 0; i < tile.Width; i++)
        {
            if (!BinaryPrimitives.TryReadUInt16BigEndian(rest.Span, out var length) || rest.Length < sizeof(ushort) + length)
                throw Malformed(tile, $"it ends after {i} of {tile.Width} entries");
            entries.Add(rest.Slice(sizeof(ushort), length));
            rest = rest[(sizeof(ushort) + length)..];
            if (!hashes.AsSpan(i * Merkle.HashBytes).StartsWith(Merkle.Leaf(entries[i].Span)))
                throw Mismatch($"Entry {tile.NodeAt(i).Start}");
        }

        return rest.IsEmpty || width > tile.Width ? entries : throw Malformed(tile, $"it has {rest.Length} bytes after its last entry");
    }

    private static LedgerVerificationException Malformed(Tile tile, string problem) =>
        new(LedgerFailure.Malformed, $"{tile} is malformed: {problem}.");

    private async Task<byte[]> HashesOf(Tile tile)
    {
        if (_tiles.TryGetValue((tile.Level, tile.Width), out var known) && known.Index == tile.Index)
            return known.Hashes;
        var (bytes, width) = await Read(tile).ConfigureAwait(false);
        if (bytes.Length != width * Merkle.HashBytes)
            throw Malformed(tile with { Width = width }, $"it has {bytes.Length} bytes instead of {width * Merkle.HashBytes}");
        var hashes = bytes[..(tile.Width * Merkle.HashBytes)];
        if (tile.Width == Tile.FullWidth)
        {
            var expected = await HashOf(new LeafRange(tile.NodeAt(0).Start, tile.NodeAt(tile.Width - 1).End)).ConfigureAwait(false);
            if (!expected.AsSpan().SequenceEqual(Merkle.RootOf(hashes)))
                throw Mismatch($"{tile}");
        }

        _tiles[(tile.Level, tile.Width)] = (tile.Index, hashes);
        return hashes;
    }

    /// <summary>
    /// Reads a tile, or the full one that has replaced it. A member has it below the origin's id, where no fork changes it. A copy in the
    /// standard layout has it beside the checkpoint.
    /// </summary>
    private async Task<(byte[] Bytes, int Width)> Read(Tile tile)
    {
        string[] prefixes = _prefix is null ? [$"{_checkpoint.OriginId}/", ""] : [_prefix];
        foreach (var width in new[] { tile.Width, Tile.FullWidth }.Distinct())
        {
            var maxBytes = width * (tile.IsBundle ? sizeof(ushort) + LedgerEntry.MaxBytes : Merkle.HashBytes);
            foreach (var prefix in prefixes)
            {
                var bytes = await _source.Fetch($"{prefix}{tile with { Width = width }}", maxBytes, _cancellation).ConfigureAwait(false);
                if (bytes is null || (_prefix is null && prefix.Length == 0 && !await HasSameOrigin().ConfigureAwait(false)))
                    continue;
                _prefix = prefix;
                return (bytes, width);
            }
        }

        throw new LedgerVerificationException(
            LedgerFailure.Mismatch, $"The source lacks {tile} of its checkpoint of size {_checkpoint.Size}. Retry, or ask another member.");
    }

    // A member that was restored after it gave the checkpoint has other tiles, and must not be reported as altered.
    private async Task<bool> HasSameOrigin() =>
        await _source.Fetch(LedgerPaths.Checkpoint, LedgerCheckpoint.Format.MaxBytes, _cancellation).ConfigureAwait(false) is { } note
        && LedgerCheckpoint.Parse(LedgerCheckpoint.Format.Decode(note)).Origin == _checkpoint.Origin;

    private LedgerVerificationException Mismatch(string subject) => new(
        LedgerFailure.Mismatch,
        $"{subject} does not match the signed checkpoint of size {_checkpoint.Size}. The source's copy was altered. Ask another member.");
}
