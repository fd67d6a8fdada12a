using System.Security.Cryptography;

namespace Akka.Smr.Ledger.Verification.Trees;

/// <summary>The hashes and proofs of RFC 6962, section 2.1. A proof is a list of nodes that depends only on indexes and sizes.</summary>
internal static class Merkle
{
    public const int HashBytes = SHA256.HashSizeInBytes;

    // Creating a native context costs more than hashing a node.
    private static readonly ThreadLocal<IncrementalHash> Hasher = new(static () => IncrementalHash.CreateHash(HashAlgorithmName.SHA256));

    public static byte[] Leaf(ReadOnlySpan<byte> entry) => Hash(0, entry, []);

    public static byte[] Parent(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) => Hash(1, left, right);

    /// <summary>Returns the hash of a node, given those of its <see cref="LeafRange.CompleteParts"/>.</summary>
    public static byte[] Combine(IEnumerable<byte[]> parts) =>
        parts.Reverse().Aggregate((byte[]?)null, static (right, left) => right is null ? left : Parent(left, right)) ?? SHA256.HashData([]);

    /// <summary>Returns the root above a power of two of adjacent hashes.</summary>
    public static byte[] RootOf(ReadOnlySpan<byte> hashes) => hashes.Length == HashBytes
        ? hashes.ToArray()
        : Parent(RootOf(hashes[..(hashes.Length / 2)]), RootOf(hashes[(hashes.Length / 2)..]));

    /// <summary>Returns the nodes that prove a leaf, from its sibling upwards.</summary>
    public static List<LeafRange> InclusionPath(long index, long size) => Descend(index, size, stopsAtEnd: false).Siblings;

    /// <summary>Returns the nodes that prove that a tree extends an earlier one.</summary>
    public static List<LeafRange> ConsistencyPath(long earlier, long size)
    {
        if (earlier == 0)
            return [];
        var (last, siblings) = Descend(earlier - 1, size, stopsAtEnd: true);

        // If the node is the whole earlier tree, the verifier already has its hash.
        return last.Start == 0 ? siblings : [last, .. siblings];
    }

    /// <summary>Returns the root to which a path leads; null if the path cannot be one for that index and size.</summary>
    public static byte[]? RootFromInclusion(byte[] leaf, long index, long size, IReadOnlyList<byte[]> path)
    {
        if (index < 0 || index >= size || InclusionPath(index, size) is var nodes && !Fits(nodes, path))
            return null;
        var hash = leaf;
        for (var i = 0; i < nodes.Count; i++)
            hash = nodes[i].Start < index ? Parent(path[i], hash) : Parent(hash, path[i]);
        return hash;
    }

    /// <summary>Returns the root of the larger tree; null if the path does not lead to the earlier root, or that tree is empty.</summary>
    public static byte[]? RootFromConsistency(byte[] earlierRoot, long earlier, long size, IReadOnlyList<byte[]> path)
    {
        if (earlier <= 0 || earlier > size || ConsistencyPath(earlier, size) is var nodes && !Fits(nodes, path))
            return null;
        var (before, after) = (earlierRoot, earlierRoot);
        foreach (var (node, hash) in nodes.Zip(path))
        {
            (before, after) = node.End == earlier ? (hash, hash)
                : node.End < earlier ? (Parent(hash, before), Parent(hash, after))
                : (before, Parent(after, hash));
        }

        return before.AsSpan().SequenceEqual(earlierRoot) ? after : null;
    }

    private static bool Fits(List<LeafRange> nodes, IReadOnlyList<byte[]> path) =>
        nodes.Count == path.Count && path.All(static hash => hash is { Length: HashBytes });

    /// <summary>Descends to a leaf, or to the largest node that ends with it. Returns that node, and its path to the root.</summary>
    private static (LeafRange Node, List<LeafRange> Siblings) Descend(long index, long size, bool stopsAtEnd)
    {
        var node = new LeafRange(0, size);
        var siblings = new List<LeafRange>(node.Height + 1);
        while (node.Count > 1 && !(stopsAtEnd && node.End == index + 1))
        {
            var (left, right) = node.Split();
            siblings.Add(index < left.End ? right : left);
            node = index < left.End ? left : right;
        }

        siblings.Reverse();
        return (node, siblings);
    }

    private static byte[] Hash(byte prefix, ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        var (hasher, hash) = (Hasher.Value!, new byte[HashBytes]);
        hasher.AppendData([prefix]);
        hasher.AppendData(first);
        hasher.AppendData(second);
        hasher.GetHashAndReset(hash);
        return hash;
    }
}
