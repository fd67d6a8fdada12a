using System.Numerics;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification.Trees;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Ledger.Store;

/// <summary>
/// The entries and their Merkle tree. The hash row of an entry has its leaf hash, followed by the hashes of the nodes that it completes.
/// So no row is ever rewritten, and each complete node is one lookup.
/// </summary>
internal sealed class StoredTree(Table<string, long> counters, Table<long, byte[]> entries, Table<long, byte[]> hashes)
{
    private const string SizeKey = "size";

    public long Size => counters.Get(SizeKey);

    public byte[] this[long index] => entries[index];

    /// <summary>Appends entries, and returns the index of the first.</summary>
    public long Append(params IEnumerable<byte[]> added)
    {
        var (first, count) = (Size, 0);

        // The complete nodes of this call that have no parent yet. Each is the left sibling of a later one.
        var open = new Stack<byte[]>();
        foreach (var entry in added)
        {
            var (index, hash) = (first + count++, Merkle.Leaf(entry));
            var completed = BitOperations.TrailingZeroCount(index + 1);
            var row = new byte[(completed + 1) * Merkle.HashBytes];
            hash.CopyTo(row, 0);
            for (var height = 0; height < completed; height++)
            {
                hash = Merkle.Parent(open.TryPop(out var left) ? left : Stored(index - (1L << height), height), hash);
                hash.CopyTo(row, (height + 1) * Merkle.HashBytes);
            }

            open.Push(hash);
            (entries[index], hashes[index]) = (entry, row);
        }

        counters[SizeKey] = first + count;
        return first;
    }

    public byte[] HashOf(LeafRange node) =>
        node.IsComplete ? Stored(node.End - 1, node.Height).ToArray() : Merkle.Combine(node.CompleteParts().Select(HashOf));

    /// <summary>Verifies a consistency proof, because an altered row need not match the rows that it was computed from.</summary>
    public bool Extends(TreeHead? earlier, long size, byte[] root)
    {
        if (earlier is not { Size: > 0 })
            return true;
        var path = earlier.Size > size ? [] : Merkle.ConsistencyPath(earlier.Size, size).ConvertAll(HashOf);
        return root.AsSpan().SequenceEqual(Merkle.RootFromConsistency(earlier.Root.ToByteArray(), earlier.Size, size, path));
    }

    private ReadOnlySpan<byte> Stored(long lastLeaf, int height) => hashes[lastLeaf].AsSpan(height * Merkle.HashBytes, Merkle.HashBytes);
}
