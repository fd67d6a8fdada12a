using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Smr.Values.Outlines;
using Akka.Smr.Values.Types;
using Google.Protobuf;

namespace Akka.Smr.Values.Hashes;

/// <summary>
/// Hashes the items of a collection for a <see cref="FullFingerprint"/>. It divides a large collection into parts that its next version
/// will share: the subtrees of an immutable collection, or runs of items in any other.
/// </summary>
internal sealed class CollectionHasher(FullFingerprint values, HashCache cache, ColumnCells cells)
{
    private const int MinDividedItems = 64;
    private const int MeanRunLength = 128;

    public ContentHash Hash(object collection, TypeModel model, Column column, int depth)
    {
        var (start, hash) = (cells.Count, HashItems(collection, model, column.Items, depth));
        cells.Seal(start);
        return hash.Sum;
    }

    // Only the declared type promises an order, because a serializer may replace the collection with any other that fits it.
    private static bool IsOrdered(Column item) => item.Parent!.Kind == ColumnKind.Ordered;

    private ItemsHash HashItems(object collection, TypeModel model, Column item, int depth)
    {
        if (model.Collection.ItemType == typeof(byte) && item.Outer is null && BytesOf(collection) is { IsEmpty: false } bytes)
        {
            cache.Position += bytes.Length / FullFingerprint.UnitsPerValue;
            var all = ItemsHash.Of(bytes, IsOrdered(item));
            cells.Add(new ColumnCells.Cell(item, all.Sum.Exact, ColumnMarks.NonZero));
            return all;
        }

        if (model.Collection.Count(collection) is >= MinDividedItems and var count)
        {
            if (ImmutableTree.Of(model) is { } tree)
                return HashTree(tree.Root(collection), tree, item, depth);
            using var list = ItemBuffer.Of(collection, model.Collection.ItemType, count);
            if (list is not null)
                return HashRuns(list, item, depth);
        }

        var (hash, firstCell) = (ItemsHash.Empty, cells.Count);
        foreach (var one in model.Collection.Items(collection))
        {
            hash = Append(hash, one, item);
            cells.MergeIfMany(firstCell);
        }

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

    private ItemsHash Append(in ItemsHash before, object? value, Column item) =>
        Concat(before, cells.Count, ItemsHash.Of(values.Hash(value, item), IsOrdered(item)));

    /// <summary>Appends items whose cells start at an index. Each column is a polynomial like that of the whole items.</summary>
    private ItemsHash Concat(in ItemsHash before, int firstCell, in ItemsHash next)
    {
        if (before.Power != 1)
            cells.Multiply(firstCell, before.Power);
        return before.Concat(next);
    }

    private ItemsHash HashTree(object? node, ImmutableTree tree, Column item, int depth)
    {
        if (node is null || tree.Left.Get(node) is not { } left)
            return ItemsHash.Empty;
        if (cache.Find(node, item, depth) is { } known)
            return known.Hash;
        var scope = cache.Begin(depth);
        var hash = Append(HashTree(left, tree, item, depth), tree.Item(node), item);
        if (tree.Collisions is { } collisions)
            hash = Concat(hash, cells.Count, HashTree(collisions.Root(node), collisions, item, depth));
        hash = Concat(hash, cells.Count, HashTree(tree.Right.Get(node), tree, item, depth));
        cache.End(scope, node, item, hash);
        return hash;
    }

    private ItemsHash HashRuns(ItemBuffer list, Column item, int depth)
    {
        var hash = ItemsHash.Empty;
        for (var (next, count) = (0, list.Count); next < count;)
        {
            var (start, firstCell, isRun) = (next, cells.Count, StartsRun(list.IdentityAt(next)));
            if (isRun && cache.FindRun(list, start, item, depth) is { } known)
            {
                (hash, next) = (Concat(hash, firstCell, known.Hash), next + known.Run!.Length);
                continue;
            }

            var (scope, run) = (cache.Begin(depth), ItemsHash.Empty);
            do
            {
                run = Append(run, list[next++], item);
                cells.MergeIfMany(firstCell);
            }
            while (next < count && !StartsRun(list.IdentityAt(next)));

            // The last run may still grow.
            if (isRun && next < count)
                cache.EndRun(scope, list, start, next, item, run);
            else
                cache.End(scope, part: null, item, run);
            hash = Concat(hash, firstCell, run);
            cells.Merge(firstCell);
        }

        return hash;
    }
}
