using System.Runtime.CompilerServices;

namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>
/// Keeps the hashes of the large parts of states for a <see cref="FullFingerprint"/>. The hash of a deeply immutable part is valid for as
/// long as the part exists, and that of any other part until the walk ends. A hash never depends on what was cached.
/// </summary>
internal sealed class HashCache(HashedTypes types)
{
    /// <summary>The depth at which a walk stops. The JSON serializer stores nothing deeper.</summary>
    public const int MaxDepth = 128;

    // Hashing fewer values again is cheaper than an entry.
    private const int MinValues = 128;

    private readonly ConditionalWeakTable<object, Entry> _parts = [];

    // By the first item of the run.
    private readonly ConditionalWeakTable<object, Entry> _runs = [];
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

    public Entry? Find(object part, TypeModel declared, int depth) =>
        _parts.TryGetValue(part, out var entry) ? Use(entry, declared, depth) : null;

    /// <summary>Finds the hash of the items that start at an index, if an earlier collection had the same objects in a row.</summary>
    public Entry? FindRun(ItemBuffer items, int start, TypeModel declared, int depth) =>
        _runs.TryGetValue(items.IdentityAt(start)!, out var entry) && items.HasAt(start, entry.Run!) ? Use(entry, declared, depth) : null;

    /// <summary>Starts a part.</summary>
    public Scope Begin(int depth)
    {
        var scope = new Scope(Position++, depth, _deepest);
        _deepest = depth;
        return scope;
    }

    /// <summary>Ends a part, and keeps its hash if that pays. The part is null if it has no identity.</summary>
    public void End(Scope scope, object? part, TypeModel declared, in ItemsHash hash)
    {
        if (part is not null && IsWorthKeeping(scope))
            _parts.AddOrUpdate(part, NewEntry(scope, declared, hash, run: null));
        _deepest = Math.Max(_deepest, scope.DeepestBefore);
    }

    /// <summary>Ends a part that consists of consecutive items.</summary>
    public void EndRun(Scope scope, ItemBuffer items, int start, int end, TypeModel declared, in ItemsHash hash)
    {
        if (IsWorthKeeping(scope) && MutableAt <= scope.Start)
            _runs.AddOrUpdate(items.IdentityAt(start)!, NewEntry(scope, declared, hash, items.Copy(start, end)));
        End(scope, part: null, declared, hash);
    }

    private bool IsWorthKeeping(Scope scope) => Position - scope.Start >= MinValues && !HasCut(scope);

    private Entry NewEntry(Scope scope, TypeModel declared, in ItemsHash hash, Array? run) =>
        new(hash, declared, _deepest - scope.Depth, types.MetAfter(scope.Start), MutableAt > scope.Start ? WalkStart : 0, run);

    /// <summary>If an entry is valid here, records what a walk of its part would record.</summary>
    private Entry? Use(Entry entry, TypeModel declared, int depth)
    {
        if (entry.Declared != declared || depth + entry.Height >= MaxDepth || (entry.Walk != 0 && entry.Walk != WalkStart))
            return null;
        Position += MinValues;
        _deepest = Math.Max(_deepest, depth + entry.Height);
        if (entry.Walk != 0)
            MarkMutable();
        foreach (var type in entry.Types)
            type.MetAt = Position;
        return entry;
    }

    /// <summary>The start of a part.</summary>
    internal readonly record struct Scope(long Start, int Depth, int DeepestBefore);

    /// <summary>The hash of a part.</summary>
    /// <param name="Hash">The hash. That of a single value is the sum.</param>
    /// <param name="Declared">The type as which the value or the items were declared.</param>
    /// <param name="Height">The number of levels below the part.</param>
    /// <param name="Types">The types in the part.</param>
    /// <param name="Walk">The start of the only walk for which the entry is valid; zero for all.</param>
    /// <param name="Run">The items, if the part is a run.</param>
    internal sealed record Entry(ItemsHash Hash, TypeModel Declared, int Height, HashedType[] Types, long Walk, Array? Run);
}
