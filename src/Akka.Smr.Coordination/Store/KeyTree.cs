using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// An immutable sorted map of keys to entries. A change returns a new tree that shares all but about twenty nodes with the old one. Each
/// node stores the size of its subtree, so keys can be counted without visiting them.
/// </summary>
/// <remarks>
/// The tree is weight-balanced: neither side of a node has more than three times the weight of the other, where the weight is the number of
/// keys plus one. Hirai and Yamamoto, "Balancing weight-balanced trees", show that 3 and 2 are the parameters that work.
/// </remarks>
internal readonly struct KeyTree
{
    private const int MaxWeightRatio = 3;
    private const int SingleRotationRatio = 2;

    private readonly Node? _root;

    private KeyTree(Node? root) => _root = root;

    /// <summary>The number of keys.</summary>
    public int Count => CountOf(_root);

    /// <summary>All keys, in order.</summary>
    public IEnumerable<KeyValue> All => In(KeyBounds.All);

    /// <summary>Returns the entry of a key, or null if it does not exist.</summary>
    public KeyValue? Find(ByteString key)
    {
        var bytes = key.Span;
        for (var node = _root; node is not null;)
        {
            var order = bytes.SequenceCompareTo(node.Key);
            if (order == 0)
                return node.Entry;
            node = order < 0 ? node.Left : node.Right;
        }

        return null;
    }

    /// <summary>Adds an entry, or replaces the existing entry of its key.</summary>
    public KeyTree Set(KeyValue entry) => new(Set(_root, entry.Key.Span, entry));

    /// <summary>
    /// Replaces the entry of a key that must exist. It costs half as much as <see cref="Set(KeyValue)"/>, because no rebalancing is needed.
    /// </summary>
    public KeyTree Replace(KeyValue entry) => new(Replace(_root, entry.Key.Span, entry));

    /// <summary>Removes a key that must exist.</summary>
    public KeyTree Remove(ByteString key) => new(Remove(_root, key.Span));

    /// <summary>Removes entries that must exist and be in key order. A subtree without a remaining key is not visited.</summary>
    public KeyTree RemoveAll(ReadOnlySpan<KeyValue> entries) => new(RemoveAll(_root, entries));

    /// <summary>Appends sorted keys that come after all existing keys. It is much cheaper than adding them one by one.</summary>
    public KeyTree Append(IReadOnlyList<KeyValue> later) =>
        later.Count == 0 ? this : new KeyTree(Link(BytesOf(later[0].Key), later[0], _root, Build(later, 1, later.Count)));

    /// <summary>Counts the keys within bounds.</summary>
    public int CountIn(in KeyBounds bounds) =>
        bounds.IsOne ? Find(bounds.From) is null ? 0 : 1
            : Math.Max(0, (bounds.End is null ? Count : CountBefore(bounds.End.Span)) - CountBefore(bounds.From.Span));

    /// <summary>The keys within bounds, in order.</summary>
    public IEnumerable<KeyValue> In(KeyBounds bounds)
    {
        var path = new Stack<Node>();
        for (var node = _root; node is not null;)
        {
            if (bounds.From.Span.SequenceCompareTo(node.Key) > 0)
            {
                node = node.Right;
                continue;
            }

            path.Push(node);
            node = node.Left;
        }

        while (path.TryPop(out var next) && !bounds.IsPast(next.Entry.Key))
        {
            yield return next.Entry;
            for (var node = next.Right; node is not null; node = node.Left)
                path.Push(node);
        }
    }

    private int CountBefore(ReadOnlySpan<byte> key)
    {
        var count = 0;
        for (var node = _root; node is not null;)
        {
            if (key.SequenceCompareTo(node.Key) > 0)
            {
                count += CountOf(node.Left) + 1;
                node = node.Right;
            }
            else
            {
                node = node.Left;
            }
        }

        return count;
    }

    private static int CountOf(Node? node) => node?.Count ?? 0;

    private static Node Set(Node? node, ReadOnlySpan<byte> key, KeyValue entry)
    {
        if (node is null)
            return new Node(BytesOf(entry.Key), entry, null, null);
        var order = key.SequenceCompareTo(node.Key);
        return order == 0 ? new Node(node.Key, entry, node.Left, node.Right)
            : order < 0 ? Balance(node.Key, node.Entry, Set(node.Left, key, entry), node.Right)
            : Balance(node.Key, node.Entry, node.Left, Set(node.Right, key, entry));
    }

    private static Node Replace(Node? node, ReadOnlySpan<byte> key, KeyValue entry)
    {
        if (node is null)
            throw new ArgumentException("The key does not exist in the tree.", nameof(key));
        var order = key.SequenceCompareTo(node.Key);
        return order == 0 ? new Node(node, entry, node.Left, node.Right)
            : order < 0 ? new Node(node, node.Entry, Replace(node.Left, key, entry), node.Right)
            : new Node(node, node.Entry, node.Left, Replace(node.Right, key, entry));
    }

    private static Node? Remove(Node? node, ReadOnlySpan<byte> key)
    {
        if (node is null)
            throw new ArgumentException("The key does not exist in the tree.", nameof(key));
        var order = key.SequenceCompareTo(node.Key);
        return order == 0 ? Join(node.Left, node.Right)
            : order < 0 ? Balance(node.Key, node.Entry, Remove(node.Left, key), node.Right)
            : Balance(node.Key, node.Entry, node.Left, Remove(node.Right, key));
    }

    private static Node? RemoveAll(Node? node, ReadOnlySpan<KeyValue> entries)
    {
        if (entries.IsEmpty || node is null)
            return node;
        if (entries.Length == node.Count)
            return null;
        var at = entries.BinarySearch(node);
        if (at < 0)
            return Link(node.Key, node.Entry, RemoveAll(node.Left, entries[..~at]), RemoveAll(node.Right, entries[~at..]));
        var (left, right) = (RemoveAll(node.Left, entries[..at]), RemoveAll(node.Right, entries[(at + 1)..]));
        if (right is null)
            return left;
        var others = WithoutFirst(right, out var first);
        return Link(first.Key, first.Entry, left, others);
    }

    private static Node? Join(Node? left, Node? right)
    {
        if (left is null || right is null)
            return left ?? right;
        if (left.Count > right.Count)
        {
            var rest = WithoutLast(left, out var last);
            return Balance(last.Key, last.Entry, rest, right);
        }

        var others = WithoutFirst(right, out var first);
        return Balance(first.Key, first.Entry, left, others);
    }

    private static Node? WithoutFirst(Node node, out Node first)
    {
        if (node.Left is not null)
            return Balance(node.Key, node.Entry, WithoutFirst(node.Left, out first), node.Right);
        first = node;
        return node.Right;
    }

    private static Node? WithoutLast(Node node, out Node last)
    {
        if (node.Right is not null)
            return Balance(node.Key, node.Entry, node.Left, WithoutLast(node.Right, out last));
        last = node;
        return node.Left;
    }

    private static Node? Build(IReadOnlyList<KeyValue> entries, int begin, int end)
    {
        if (begin == end)
            return null;
        var middle = (begin + end) / 2;
        return new Node(BytesOf(entries[middle].Key), entries[middle], Build(entries, begin, middle), Build(entries, middle + 1, end));
    }

    /// <summary>Joins two trees of any weight with a key between them. Descends the heavier tree until the lighter one fits.</summary>
    private static Node Link(byte[] key, KeyValue entry, Node? left, Node? right) =>
        IsTooHeavy(right, left) ? Balance(right.Key, right.Entry, Link(key, entry, left, right.Left), right.Right)
            : IsTooHeavy(left, right) ? Balance(left.Key, left.Entry, left.Left, Link(key, entry, left.Right, right))
            : new Node(key, entry, left, right);

    private static Node Balance(byte[] key, KeyValue entry, Node? left, Node? right)
    {
        if (IsTooHeavy(right, left))
        {
            return right.Left is not { } inner || WeightOf(inner) < SingleRotationRatio * WeightOf(right.Right)
                ? new Node(right.Key, right.Entry, new Node(key, entry, left, right.Left), right.Right)
                : new Node(
                    inner.Key,
                    inner.Entry,
                    new Node(key, entry, left, inner.Left),
                    new Node(right.Key, right.Entry, inner.Right, right.Right));
        }

        if (IsTooHeavy(left, right))
        {
            return left.Right is not { } inner || WeightOf(inner) < SingleRotationRatio * WeightOf(left.Left)
                ? new Node(left.Key, left.Entry, left.Left, new Node(key, entry, left.Right, right))
                : new Node(
                    inner.Key,
                    inner.Entry,
                    new Node(left.Key, left.Entry, left.Left, inner.Left),
                    new Node(key, entry, inner.Right, right));
        }

        return new Node(key, entry, left, right);
    }

    private static bool IsTooHeavy([NotNullWhen(true)] Node? side, Node? other) =>
        side is not null && WeightOf(side) > MaxWeightRatio * WeightOf(other);

    private static int WeightOf(Node? node) => CountOf(node) + 1;

    private static byte[] BytesOf(ByteString key) =>
        MemoryMarshal.TryGetArray(key.Memory, out var segment) && segment.Offset == 0 && segment.Count == segment.Array!.Length
            ? segment.Array
            : key.ToByteArray();

    /// <summary>A tree node. It references the key's bytes directly, which saves two memory indirections per comparison.</summary>
    private sealed class Node : IComparable<KeyValue>
    {
        public readonly byte[] Key;
        public readonly KeyValue Entry;
        public readonly Node? Left;
        public readonly Node? Right;
        public readonly int Count;

        public Node(byte[] key, KeyValue entry, Node? left, Node? right) =>
            (Key, Entry, Left, Right, Count) = (key, entry, left, right, CountOf(left) + CountOf(right) + 1);

        /// <summary>Creates a replacement for a node with the same key count, so its children need not be visited.</summary>
        public Node(Node other, KeyValue entry, Node? left, Node? right) =>
            (Key, Entry, Left, Right, Count) = (other.Key, entry, left, right, other.Count);

        public int CompareTo(KeyValue? other) => Key.AsSpan().SequenceCompareTo(other!.Key.Span);
    }
}
