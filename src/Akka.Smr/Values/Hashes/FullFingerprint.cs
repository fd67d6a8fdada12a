using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Smr.Values.Outlines;
using Akka.Smr.Values.Types;
using Newtonsoft.Json;

namespace Akka.Smr.Values.Hashes;

/// <summary>
/// Hashes a whole state in one walk, both exactly and by <see cref="Column"/>. It does not visit the immutable parts that it has hashed in
/// an earlier state. The results are stored in the log: the algorithm, which docs/internals/formats.md describes, must never change. An
/// instance is not thread-safe.
/// </summary>
internal sealed class FullFingerprint
{
    /// <summary>The number of characters or bytes that take as long to hash as one other value.</summary>
    public const int UnitsPerValue = 16;

    private const int MaxUncachedCharacters = 2048;
    private const int MaxPathsInCycle = 16;

    private static readonly ContentHash Null = new(Fingerprint.OfText("null"), 0);

    private readonly JsonSerializer? _json;
    private readonly bool _isLossless;
    private readonly HashedTypes _types;
    private readonly ColumnCells _cells = new();
    private readonly Dictionary<Type, Column> _roots = [];
    private readonly HashCache _cache;
    private readonly CollectionHasher _collections;
    private readonly List<object> _ancestors = [];

    // For each object that leads to a cycle, the number of paths on which the walk has reached it.
    private Dictionary<object, int>? _paths;

    // Dense cycles have exponentially many paths. A second walk then follows cycles to the maximum depth, once for each object and depth.
    private Dictionary<object, Dictionary<(Column, int), (ContentHash Hash, ColumnCells.Cell[] Cells)>>? _unrolled;
    private bool _hasTooManyPaths;
    private Column? _root;
    private uint _method;
    private FullFingerprint? _ofCommonMembers;

    /// <summary>Initializes a hasher for the states of one state machine.</summary>
    /// <param name="json">The serializer of the states; null if it is not the JSON serializer.</param>
    /// <param name="isLossless">False if some replicas may have lost comparers or other private content in a snapshot.</param>
    public FullFingerprint(JsonSerializer? json, bool isLossless)
    {
        (_json, _isLossless, _types) = (json, isLossless, new HashedTypes(json));
        _cache = new HashCache(_types, _cells);
        _collections = new CollectionHasher(this, _cache, _cells);
    }

    /// <summary>A measure of the work that the last state took, in values.</summary>
    public long Work => _cache.Position - _cache.WalkStart;

    public bool IsJson => _json is not null;

    /// <summary>True if the outline of the last state may leave out paths.</summary>
    public bool HasPartialOutline => _root is not { Tree.IsTooLarge: false };

    /// <summary>True if an enum's value 0 counts as unset in the named hash.</summary>
    public bool OmitsZeroEnums { get; init; }

    private HashSet<ulong>? OmittedPaths { get; init; }

    private FullFingerprint Separate => field ??= new FullFingerprint(_json, _isLossless) { IsSeparate = true };

    private bool IsSeparate { get; init; }

    /// <summary>
    /// Returns the hashes of a state. Two exact hashes are comparable if the shapes are equal. All are 0 if one of the application's
    /// collections throws when it is read.
    /// </summary>
    public (ulong Shape, ContentHash Content) Of(object? state, Type declared)
    {
        try
        {
            _root = _root?.Declared.Type == declared ? _root : RootOf(declared);
            _cache.BeginWalk();
            _cells.Clear();
            var content = Hash(state, _root);
            if (_hasTooManyPaths)
            {
                (_hasTooManyPaths, _unrolled) = (false, new(ReferenceEqualityComparer.Instance));
                _cells.Clear();
                content = Hash(state, _root);
            }

            _method = 6U + (_isLossless ? 1U : 0) + (_unrolled is null ? 0 : 2U);
            return (_types.ShapeAfter(_cache.WalkStart) + _root.Tree.RootShape + _method, content);
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            _root = null;
            return default;
        }
        finally
        {
            _ancestors.Clear();
            (_paths, _unrolled, _hasTooManyPaths) = (null, null, false);
        }
    }

    /// <summary>Returns the <see cref="StateOutline"/> of the last state; empty if it has no hashes.</summary>
    public (byte[] Bytes, byte[] Doubts) Outline() => _root is not null ? StateOutline.Encode(_root, _method, _cells) : ([], []);

    /// <summary>Compares the state, which was hashed last, with one of other types.</summary>
    public StateMatch Compare(ReadOnlySpan<byte> outline, object? state)
    {
        if (_root is null)
            return StateMatch.Incomplete;
        var (logged, own) = (StateOutline.Decode(outline), StateOutline.Decode(Outline().Bytes));
        var comparison = new OutlineComparison(_types.IsDeclared);
        if (comparison.Differs(logged, own))
            return StateMatch.Different;
        if (OmittedPaths is not null || !comparison.HasSkippedCommonMembers
            || OutlineComparison.ExtraPaths(logged, own).ToHashSet() is not { Count: > 0 } extra)
            return comparison.IsIncomplete ? StateMatch.Incomplete : StateMatch.Equal;

        // Without the members that the leader lacks, this replica can reproduce the hashes that cover several members.
        if (_ofCommonMembers?.OmittedPaths!.SetEquals(extra) != true)
            _ofCommonMembers = new FullFingerprint(_json, _isLossless) { OmittedPaths = extra };
        _ofCommonMembers.Of(state, _root.Declared.Type);
        var common = _ofCommonMembers.Compare(outline, state);
        return common == StateMatch.Equal && comparison.HasUnmatchedValues ? StateMatch.Incomplete : common;
    }

    /// <summary>Hashes a value that is not part of the state that is being hashed.</summary>
    public ContentHash HashSeparately(object? value, Type declared) => Separate.Of(value, declared).Content;

    /// <summary>Hashes a value inside the state that is being hashed. The last cell that it adds is that of the value's column.</summary>
    public ContentHash Hash(object? value, Column column)
    {
        _cache.Position++;
        if (value is null)
        {
            var none = _isLossless && column.KeepsNull ? Null : default;
            return Add(column, column is { Kind: >= ColumnKind.Enum, Nulls: null } ? none.Exact : 0, none);
        }

        if (column.Outer is { } outer)
        {
            var (start, inner) = (_cells.Count, Hash(value, outer));
            if (column.LevelsToOuter == 0)
                _cells.Count = start;
            _cells.Multiply(start, Fingerprint.Mix(column.Name + 1));
            _cells.Seal(start);
            _cells.Add(column, 0, ColumnMarks.NonZero);
            return inner;
        }

        if (value is string { Length: <= MaxUncachedCharacters } text)
            return AddScalar(column, HashText(text));
        var model = column.Declared.For(value);
        if (model.Kind == TypeKind.Scalar)
        {
            return value is Enum named
                ? AddEnum(column, named, Meet(model, column))
                : AddScalar(column, value is string ? FindOrHash(value, model, column) : ScalarContent.Of(value));
        }

        var hash = FindOrHash(value, model, column);
        var own = column.Kind == ColumnKind.Unordered ? hash.Named : column.Kind != ColumnKind.Ordered && Exists(hash) ? 1UL : 0;
        return Add(column, own, hash);
    }

    private bool Exists(in ContentHash hash) => _isLossless && hash.Named != 0;

    private ContentHash Add(Column column, ulong own, in ContentHash hash)
    {
        _cells.Add(column, own, hash.Named == 0 ? ColumnMarks.None : ColumnMarks.NonZero);
        return hash;
    }

    private ContentHash AddScalar(Column column, in ContentHash hash) => column.Kind == ColumnKind.Other
        ? Add(column, _isLossless ? 1UL : 0, Add(column.Detail(shape: 0), hash.Exact, hash))
        : Add(column, hash.Exact, hash);

    private ContentHash AddSubtype(Column subtype, in ContentHash hash)
    {
        var isRenamable = subtype.IsConverted || _types.AllowsUndeclaredRenames;
        _cells.Add(subtype, 1, ColumnMarks.NonZero | (isRenamable ? ColumnMarks.Renamable : ColumnMarks.None));
        return hash;
    }

    // An enum that is declared as object may be read back as a number.
    private ContentHash AddEnum(Column column, Enum value, HashedType type)
    {
        var number = Fingerprint.OfScalar(value);
        var (name, isStable) = type.NameOf(value, number);
        isStable &= column is { Kind: ColumnKind.Enum, IsConverted: false };
        _cells.Add(column.Numbers, number);
        _cells.Add(column, name, ColumnMarks.NonZero | (isStable ? ColumnMarks.None : ColumnMarks.Renamable));
        return new ContentHash(number, OmitsZeroEnums && number == 0 ? 0 : name);
    }

    private ContentHash FindOrHash(object value, TypeModel model, Column column)
    {
        if (_hasTooManyPaths || _ancestors.Count == HashCache.MaxDepth || (_unrolled is null && IsAncestor(value)))
        {
            _cache.MarkCut();
            return default;
        }

        if (_cache.Find(value, column, _ancestors.Count) is { } known)
            return known.Hash.Sum;
        return _unrolled is null ? HashPart(value, model, column) : HashUnrolled(value, model, column);
    }

    private ContentHash HashUnrolled(object value, TypeModel model, Column column)
    {
        var (byDepth, start) = (CollectionsMarshal.GetValueRefOrAddDefault(_unrolled!, value, out _) ??= [], _cells.Count);
        if (!byDepth.TryGetValue((column, _ancestors.Count), out var known))
            return (byDepth[(column, _ancestors.Count)] = (HashPart(value, model, column), _cells.Merge(start).ToArray())).Hash;
        _cache.MarkCut();
        _cells.Add(known.Cells);
        return known.Hash;
    }

    private ContentHash HashPart(object value, TypeModel model, Column column)
    {
        // A struct is read into a new box, so it changes only with its owner.
        var (scope, hasIdentity) = (_cache.Begin(_ancestors.Count), !column.Declared.Type.IsValueType);
        if (model.CopyPlan is { IsImmutable: false, IsImmutableCollection: false } plan
            && (model.Kind != TypeKind.Composite ? hasIdentity || plan.Fields is not [] : hasIdentity && plan.HasWritableFields))
            _cache.MarkMutable();
        var mutableAt = _cache.MutableAt;
        var hash = HashContent(value, model, column);

        // The stored form of an immutable value consists of temporary, mutable objects.
        if (model.CopyPlan.IsImmutable)
            _cache.MutableAt = mutableAt;
        if (hasIdentity && _unrolled is null && _cache.HasCut(scope))
        {
            _paths ??= new(ReferenceEqualityComparer.Instance);
            _hasTooManyPaths |= ++CollectionsMarshal.GetValueRefOrAddDefault(_paths, value, out _) > MaxPathsInCycle;
        }

        _cache.End(scope, hasIdentity ? value : null, column, ItemsHash.Empty with { Sum = hash });
        return hash;
    }

    private ContentHash HashContent(object value, TypeModel model, Column column)
    {
        if (value is string text)
            return HashText(text);
        if (model.Kind is TypeKind.LibraryValue or TypeKind.Handle or TypeKind.Service && DocumentContent.AppliesTo(value))
        {
            var (content, declaration) = DocumentContent.Of(value);
            return HashAsOneValue(content, declaration, column.Detail(shape: 0));
        }

        if (value is Exception)
            return HashException(model, column);
        if (model.Kind is TypeKind.Handle or TypeKind.Service || column.Declared.Kind == TypeKind.Service)
            return HashHandle(value, column);

        _ancestors.Add(value);
        var hash = model.Kind == TypeKind.Collection ? HashItems(value, model, column) : HashObject(value, Meet(model, column), column);
        _ancestors.RemoveAt(_ancestors.Count - 1);
        return hash;
    }

    private ContentHash HashText(ReadOnlySpan<char> text)
    {
        _cache.Position += text.Length / UnitsPerValue;
        return ScalarContent.OfText(text);
    }

    // Earlier payload formats keep only the class, and a converter need not keep even that.
    private ContentHash HashException(TypeModel model, Column column)
    {
        var subtype = column.Subtype(_types.Of(model), _types);
        if (!_isLossless || subtype.IsConverted)
        {
            _cells.Add(new ColumnCells.Cell(column, 0, ColumnMarks.Renamable));
            return default;
        }

        Meet(model, column).StoredFormShape = subtype.TypeName;
        return model == column.Declared ? ContentHash.Of(1) : AddSubtype(subtype, ContentHash.Of(subtype.Name));
    }

    private ContentHash HashHandle(object handle, Column column)
    {
        var hash = HashText(LibraryContent.OfHandle(handle));
        Add(column.Detail(shape: 0), hash.Exact, hash);

        // A system that cannot reach an address reads its refs as dead letters. Other replicas may know a type by its former name.
        if (handle is DeadLetterActorRef || (handle is Type named && named.IsDefined(typeof(FormerNameAttribute), inherit: false)))
        {
            var type = Meet(TypeModel.Of(handle as Type ?? typeof(DeadLetterActorRef)), column);
            if (handle is not Type)
                type.StoredFormShape = Fingerprint.OfText(nameof(DeadLetterActorRef));
            _cells.MarkLast(ColumnMarks.Renamable);
        }

        return hash;
    }

    private ContentHash HashItems(object collection, TypeModel model, Column column)
    {
        var hash = _collections.Hash(collection, model, column, _ancestors.Count);

        // An empty collection may have been read back from a null.
        if (_isLossless && model.Collection.IsSet && hash != default)
        {
            var comparer = Fingerprint.OfText(LibraryContent.OfComparer(model.Collection.CustomComparer(collection)));
            hash += Add(column.Detail(shape: 0), comparer, new ContentHash(comparer, 0));
        }

        if (!_isLossless || model != column.Declared || model.FingerprintPlan.BesideItems is [])
            return hash;
        if (Meet(model, column) is { StoredFormShape: 0 } type)
            type.StoredFormShape = HashedType.ShapeOf(model.FingerprintPlan.BesideItems);
        return HashMembers(collection, column, hash);
    }

    private ContentHash HashObject(object value, HashedType type, Column column)
    {
        if (type.IsOpaque)
            return HashStoredForm(value, type, column);
        if (type.Model == column.Declared)
            return HashMembers(value, column, new ContentHash(0, _isLossless ? 1UL : 0));
        var subtype = column.Subtype(type, _types);
        return AddSubtype(subtype, HashMembers(value, subtype, new ContentHash(type.Name, subtype.Name)));
    }

    private ContentHash HashMembers(object owner, Column column, ContentHash start)
    {
        var ((exact, named), members, columns) = (start, column.Type!.Members, column.Members);
        for (var i = 0; i < members.Length; i++)
        {
            if (OmittedPaths?.Contains(columns[i].Path) == true)
                continue;
            var (firstCell, value) = (_cells.Count, members[i].Access.Get(owner));
            if (columns[i].Nulls is { } nulls)
                _cells.AddNull(nulls, value is null, _isLossless);
            var hash = Hash(value, columns[i]);
            if (!IsSeparate)
                _cells.MarkLast(members[i].MarksOf(owner, hash, columns[i], this));
            if (column.Kind == ColumnKind.Pair && i > 0)
            {
                _cells.MultiplyByKey(firstCell, named);
                _cells.Add(column, hash.Named);
            }

            exact = Fingerprint.Append(exact, hash.Exact);
            named += Fingerprint.Mix(Fingerprint.Mix(hash.Named) * ((2UL * members[i].Name) + 1));
        }

        return new ContentHash(exact, named);
    }

    private ContentHash HashStoredForm(object value, HashedType type, Column column)
    {
        if (_json is null || (type.Model.Kind != TypeKind.LibraryValue && !_isLossless))
            return default;
        if (type.StoredFormShape == 0)
            type.StoredFormShape = Fingerprint.OfText(LibraryContent.Describe(type.Model.Type, _json));
        var stored = LibraryContent.StoredForm(value, type.Model, _json);
        var hash = HashAsOneValue(stored, Column.Undeclared, column.Detail(type.StoredFormShape));

        // It may contain the application's types.
        _cells.MarkLast(type.Model.Type.IsGenericType ? ColumnMarks.Renamable : ColumnMarks.None);
        return hash;
    }

    private ContentHash HashAsOneValue(object? content, TypeModel declared, Column detail)
    {
        var (start, hash) = (_cells.Count, Hash(content, RootOf(declared.Type)).Exact);
        _cells.Count = start;
        return Add(detail, hash, ContentHash.Of(hash));
    }

    private Column RootOf(Type declared) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_roots, declared, out _) ??= new Column(TypeModel.Of(declared), isConverted: !IsJson);

    private HashedType Meet(TypeModel model, Column column)
    {
        var type = model == column.Declared ? column.Type ??= _types.Of(model) : _types.Of(model);
        type.MetAt = _cache.Position;
        return type;
    }

    // A serializer keeps the identity of the objects in a cycle, but not that of every collection.
    private bool IsAncestor(object value)
    {
        foreach (var ancestor in _ancestors)
        {
            if (ReferenceEquals(ancestor, value))
                return value is not System.Collections.IEnumerable;
        }

        return false;
    }
}
