using System.Runtime.CompilerServices;
using Akka.Smr.Values.Outlines;

namespace Akka.Smr.Values.Hashes;

/// <summary>
/// Keeps the hashes of the large parts of states for a <see cref="FullFingerprint"/>. The hash of a deeply immutable part is valid for as
/// long as the part exists, and that of any other part until the walk ends. A hash never depends on what was cached.
/// </summary>
internal sealed class HashCache(HashedTypes types, ColumnCells cells)
{
    /// <summary>The depth at which a walk stops. The JSON serializer stores nothing deeper.</summary>
    public const int MaxDepth = 128;

    // Hashing fewer values again is cheaper than an entry.
    private const int MinValues = 128;

    // A part has an entry for each column in which it occurs.
    private readonly ConditionalWeakTable<object, Entry[]> _parts = [];

    // By the first item of the run.
    private readonly ConditionalWeakTable<object, Entry[]> _runs = [];
    private long _cutAt;
    private int _deepest;

    /// <summary>Counts the values that all walks have visited.</summary>
    public long Position { get; set; }

    /// <summary>The position before the current walk.</summary>
    public long WalkStart { get; private set; }

    /// <summary>The position of the last mutable value.</summary>
    public long MutableAt { get; set; }

    public void BeginWalk() => WalkStart = ++Position;

    /// <summary>Records that the parts around the current value can change.</summary>
    public void MarkMutable() => MutableAt = ++Position;

    /// <summary>Records that the walk has not followed a reference, so the hashes of the parts around it depend on their path.</summary>
    public void MarkCut() => _cutAt = ++Position;

    public bool HasCut(Scope scope) => _cutAt > scope.Start;

    public Entry? Find(object part, Column column, int depth) =>
        EntryIn(_parts, part, column) is { } entry ? Use(entry, depth) : null;

    /// <summary>Finds the hash of the items that start at an index, if an earlier collection had the same objects in a row.</summary>
    public Entry? FindRun(ItemBuffer items, int start, Column column, int depth) =>
        EntryIn(_runs, items.IdentityAt(start)!, column) is { } entry && items.HasAt(start, entry.Run!) ? Use(entry, depth) : null;

    /// <summary>Starts a part.</summary>
    public Scope Begin(int depth)
    {
        var scope = new Scope(Position++, depth, _deepest, cells.Count);
        _deepest = depth;
        return scope;
    }

    /// <summary>Ends a part, and keeps its hash if that pays. The part is null if it has no identity.</summary>
    public void End(Scope scope, object? part, Column column, in ItemsHash hash)
    {
        if (part is not null && IsWorthKeeping(scope))
            Keep(_parts, part, NewEntry(scope, column, hash, run: null));
        _deepest = Math.Max(_deepest, scope.DeepestBefore);
    }

    /// <summary>Ends a part that consists of consecutive items.</summary>
    public void EndRun(Scope scope, ItemBuffer items, int start, int end, Column column, in ItemsHash hash)
    {
        if (IsWorthKeeping(scope) && MutableAt <= scope.Start)
            Keep(_runs, items.IdentityAt(start)!, NewEntry(scope, column, hash, items.Copy(start, end)));
        End(scope, part: null, column, hash);
    }

    private static Entry? EntryIn(ConditionalWeakTable<object, Entry[]> table, object key, Column column)
    {
        foreach (var entry in column.HasCachedParts && table.TryGetValue(key, out var entries) ? entries : [])
        {
            if (entry.Column == column)
                return entry;
        }

        return null;
    }

    private static void Keep(ConditionalWeakTable<object, Entry[]> table, object key, Entry entry)
    {
        entry.Column.HasCachedParts = true;
        table.AddOrUpdate(key, table.TryGetValue(key, out var old) ? [entry, .. old.Where(one => one.Column != entry.Column)] : [entry]);
    }

    private bool IsWorthKeeping(Scope scope) => Position - scope.Start >= MinValues && !HasCut(scope);

    private Entry NewEntry(Scope scope, Column column, in ItemsHash hash, Array? run) =>
        new(hash, column, _deepest - scope.Depth, types.MetAfter(scope.Start), MutableAt > scope.Start ? WalkStart : 0, run)
        {
            Cells = cells.Merge(scope.FirstCell).ToArray(),
        };

    /// <summary>If an entry is valid here, records what a walk of its part would record.</summary>
    private Entry? Use(Entry entry, int depth)
    {
        if (depth + entry.Height >= MaxDepth || (entry.Walk != 0 && entry.Walk != WalkStart))
            return null;
        Position += MinValues;
        cells.Add(entry.Cells);
        _deepest = Math.Max(_deepest, depth + entry.Height);
        if (entry.Walk != 0)
            MarkMutable();
        foreach (var type in entry.Types)
            type.MetAt = Position;
        return entry;
    }

    /// <summary>The start of a part.</summary>
    internal readonly record struct Scope(long Start, int Depth, int DeepestBefore, int FirstCell);

    /// <summary>The hash of a part.</summary>
    /// <param name="Hash">The hash. That of a single value is the sum.</param>
    /// <param name="Column">The column of the value or the items.</param>
    /// <param name="Height">The number of levels below the part.</param>
    /// <param name="Types">The types in the part.</param>
    /// <param name="Walk">The start of the only walk for which the entry is valid; zero for all.</param>
    /// <param name="Run">The items, if the part is a run.</param>
    internal sealed record Entry(ItemsHash Hash, Column Column, int Height, HashedType[] Types, long Walk, Array? Run)
    {
        public required ColumnCells.Cell[] Cells { get; init; }
    }
}
