using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Outlines;

/// <summary>
/// Bounds the number of columns under one root. Types that refer to each other in many ways have exponentially many paths. Above the limit,
/// further paths share the first column of their type, and the outline leaves out their values.
/// </summary>
/// <remarks>
/// The first two different links of a recursive type on a path are expanded into columns of their own. The nodes that one link reaches
/// thus stay comparable when another link is dropped. A polymorphic type has links in each subtype, so only its first is expanded.
/// </remarks>
internal sealed class ColumnTree(Type root)
{
    private const int MaxColumns = 2048;

    private readonly Dictionary<TypeModel, Column> _firstOfType = [];
    private int _count;

    // These have their own limit, so that expansion never makes a tree too large.
    private int _expanded;

    /// <summary>The hash of the root's declared type, which no member declares.</summary>
    public ulong RootShape { get; } = Fingerprint.OfText(KnownTypes.NameOf(root));

    public bool IsTooLarge => _count > MaxColumns;

    /// <summary>Counts a new column. Returns the column that receives its values instead, if any, and its distance.</summary>
    public (Column? Outer, int Levels) Add(Column column)
    {
        column.Links = column.Parent?.Links ?? default;
        var isFull = (column.Links.Count == 0 ? ++_count : ++_expanded) > MaxColumns;
        if (column.Kind is not (ColumnKind.Open or ColumnKind.Object) || _firstOfType.TryAdd(column.Declared, column))
            return default;
        ulong link = column.Name;
        for (var outer = column.Parent; outer is not null; outer = outer.Parent)
        {
            if (outer.Declared == column.Declared && outer.Kind == column.Kind)
                return !isFull && TryExpand(column, link) ? default : (outer, column.Depth - outer.Depth);
            link = Fingerprint.Append(link, outer.Name);
        }

        return isFull ? (_firstOfType[column.Declared], 0) : default;
    }

    private bool TryExpand(Column column, ulong link)
    {
        var (count, last) = column.Links;
        if (_expanded > MaxColumns || count >= (column.Kind == ColumnKind.Open ? 1 : 2) || link == last)
            return false;
        column.Links = (count + 1, link);
        return true;
    }
}
