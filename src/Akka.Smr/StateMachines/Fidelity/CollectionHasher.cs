using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Google.Protobuf;

namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>
/// Hashes the items of a collection for a <see cref="FullFingerprint"/>. It divides a large collection into parts that its next version
/// will share: the subtrees of an immutable collection, or runs of items in any other.
/// </summary>
internal sealed class CollectionHasher(FullFingerprint values, HashCache cache)
{
    private const int MinDividedItems = 64;
    private const int MeanRunLength = 128;

    public ItemsHash Hash(object collection, TypeModel model, TypeModel item, int depth)
    {
        if (model.Collection.ItemType == typeof(byte) && BytesOf(collection) is { IsEmpty: false } bytes)
        {
            cache.Position += bytes.Length / FullFingerprint.UnitsPerValue;
            return ItemsHash.Of(bytes);
        }

        if (model.Collection.Count(collection) is >= MinDividedItems and var count)
        {
            if (ImmutableTree.Of(model) is { } tree)
                return HashTree(tree.Root(collection), tree, item, depth);
            using var list = ItemBuffer.Of(collection, model.Collection.ItemType, count);
            if (list is not null)
                return HashRuns(list, item, depth);
        }

        var hash = ItemsHash.Empty;
        foreach (var one in model.Collection.Items(collection))
            hash = hash.Concat(ItemsHash.Of(values.Hash(one, item)));
        return hash;
    }

    private static ReadOnlySpan<byte> BytesOf(object collection) => collection switch
    {
        byte[] bytes => bytes,
        ImmutableArray<byte> bytes => bytes.AsSpan(),
        ReadOnlyMemory<byte> bytes => bytes.Span,
        Memory<byte> bytes => bytes.Span,
        ByteString bytes => bytes.Span,
        _ => default,
    };

    // The items choose where runs start, and not their indexes, so an insertion or a removal changes only one run.
    private static bool StartsRun(object? item) => item is not null && RuntimeHelpers.GetHashCode(item) % MeanRunLength == 0;

    private ItemsHash HashTree(object? node, ImmutableTree tree, TypeModel item, int depth)
    {
        if (node is null || tree.Left.Get(node) is not { } left)
            return ItemsHash.Empty;
        if (cache.Find(node, item, depth) is { } known)
            return known.Hash;
        var scope = cache.Begin(depth);
        var hash = HashTree(left, tree, item, depth).Concat(ItemsHash.Of(values.Hash(tree.Item(node), item)));
        if (tree.Collisions is { } collisions)
            hash = hash.Concat(HashTree(collisions.Root(node), collisions, item, depth));
        hash = hash.Concat(HashTree(tree.Right.Get(node), tree, item, depth));
        cache.End(scope, node, item, hash);
        return hash;
    }

    private ItemsHash HashRuns(ItemBuffer list, TypeModel item, int depth)
    {
        var hash = ItemsHash.Empty;
        for (var (next, count) = (0, list.Count); next < count;)
        {
            var (start, isRun) = (next, StartsRun(list.IdentityAt(next)));
            if (isRun && cache.FindRun(list, start, item, depth) is { } known)
            {
                (hash, next) = (hash.Concat(known.Hash), next + known.Run!.Length);
                continue;
            }

            var (scope, run) = (cache.Begin(depth), ItemsHash.Empty);
            do
            {
                run = run.Concat(ItemsHash.Of(values.Hash(list[next++], item)));
            }
            while (next < count && !StartsRun(list.IdentityAt(next)));

            // The last run may still grow.
            if (isRun && next < count)
                cache.EndRun(scope, list, start, next, item, run);
            else
                cache.End(scope, part: null, item, run);
            hash = hash.Concat(run);
        }

        return hash;
    }
}
