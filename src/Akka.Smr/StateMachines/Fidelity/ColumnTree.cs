namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>
/// Bounds the number of columns under one root. Types that refer to each other in many ways have exponentially many paths. Above the limit,
/// further paths share the first column of their type, and the outline leaves out their values.
/// </summary>
internal sealed class ColumnTree(Type root)
{
    private const int MaxColumns = 2048;

    private readonly Dictionary<TypeModel, Column> _firstOfType = [];
    private int _count;

    /// <summary>The hash of the root's declared type, which no member declares.</summary>
    public ulong RootShape { get; } = Fingerprint.OfText(KnownTypes.NameOf(root));

    public bool IsTooLarge => _count > MaxColumns;

    /// <summary>Counts a new column. Returns the column that receives its values instead, if any, and its distance.</summary>
    public (Column? Outer, int Levels) Add(Column column)
    {
        _count++;
        if (column.Kind is not (ColumnKind.Open or ColumnKind.Object) || _firstOfType.TryAdd(column.Declared, column))
            return default;
        for (var outer = column.Parent; outer is not null; outer = outer.Parent)
        {
            if (outer.Declared == column.Declared && outer.Kind == column.Kind)
                return (outer, column.Depth - outer.Depth);
        }

        return IsTooLarge ? (_firstOfType[column.Declared], 0) : default;
    }
}
