using System.Reflection;
using System.Runtime.InteropServices;
using Akka.Actor;
using Newtonsoft.Json;

namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>
/// Hashes what a <see cref="Fingerprint"/> only samples or leaves out: all items, all text, library values and stored private fields. It
/// does not visit the immutable parts that it has hashed in an earlier state. The result is stored in the log: the algorithm, which
/// docs/internals/formats.md describes, must never change. An instance is not thread-safe.
/// </summary>
internal sealed class FullFingerprint
{
    /// <summary>The number of characters or bytes that take as long to hash as one other value.</summary>
    public const int UnitsPerValue = 16;

    private const int MaxUncachedCharacters = 2048;
    private const int MaxPathsInCycle = 16;

    private static readonly TypeModel Undeclared = TypeModel.Of(typeof(object));
    private static readonly ContentHash Null = new(Fingerprint.OfText("null"), 0, 0);

    private readonly JsonSerializer? _json;
    private readonly bool _isLossless;
    private readonly HashedTypes _types = new();
    private readonly HashCache _cache;
    private readonly CollectionHasher _collections;
    private readonly List<object> _ancestors = [];

    // For each object that leads to a cycle, the number of paths on which the walk has reached it.
    private Dictionary<object, int>? _paths;

    // Dense cycles have exponentially many paths. A second walk then follows cycles to the maximum depth, once for each object and depth.
    private Dictionary<object, Dictionary<(TypeModel, int), ContentHash>>? _unrolled;
    private bool _hasTooManyPaths;

    /// <summary>Initializes a hasher for the states of one state machine.</summary>
    /// <param name="json">The serializer of the states; null if it is not the JSON serializer.</param>
    /// <param name="isLossless">False if some replicas may have lost comparers or other private content in a snapshot.</param>
    public FullFingerprint(JsonSerializer? json, bool isLossless)
    {
        (_json, _isLossless, _cache) = (json, isLossless, new HashCache(_types));
        _collections = new CollectionHasher(this, _cache);
    }

    /// <summary>A measure of the work that the last state took, in values.</summary>
    public long Work => _cache.Position - _cache.WalkStart;

    // Blank instances are hashed separately, because they are not part of the state, and need no summary.
    private FullFingerprint BlankHasher => field ??= new FullFingerprint(_json, _isLossless) { IsForBlanks = true };

    private bool IsForBlanks { get; init; }

    /// <summary>
    /// Returns the hashes of a state. Two exact hashes are comparable if the shapes are equal, and two summaries if the summary shapes are.
    /// All are 0 if one of the application's collections throws when it is read.
    /// </summary>
    public (ulong Shape, ulong SummaryShape, ContentHash Content) Of(object? state, Type declared)
    {
        try
        {
            _cache.BeginWalk();
            var content = Hash(state, TypeModel.Of(declared));
            if (_hasTooManyPaths)
            {
                (_hasTooManyPaths, _unrolled) = (false, new(ReferenceEqualityComparer.Instance));
                content = Hash(state, TypeModel.Of(declared));
            }

            var (shape, summaryShape) = _types.ShapesAfter(_cache.WalkStart);
            var method = 2UL + (_isLossless ? 1UL : 0) + (_unrolled is null ? 0 : 2UL);
            return (shape + method, summaryShape + method, content);
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            return default;
        }
        finally
        {
            _ancestors.Clear();
            (_paths, _unrolled, _hasTooManyPaths) = (null, null, false);
        }
    }

    /// <summary>Hashes a value inside the state that is being hashed.</summary>
    public ContentHash Hash(object? value, TypeModel declared)
    {
        _cache.Position++;
        if (value is null)
            return _isLossless && KeepsNull(declared) ? Null : default;
        if (value is string { Length: <= MaxUncachedCharacters } text)
            return HashText(text);
        var model = declared.For(value);
        if (model.Kind == TypeKind.Scalar && value is not string)
            return value is Enum named ? ScalarContent.OfEnum(named, Meet(model)) : ScalarContent.Of(value);

        if (_hasTooManyPaths || _ancestors.Count == HashCache.MaxDepth || (_unrolled is null && IsAncestor(value)))
        {
            _cache.MarkCut();
            return default;
        }

        if (_cache.Find(value, declared, _ancestors.Count) is { } known)
            return known.Hash.Sum;
        return _unrolled is null ? HashPart(value, model, declared) : HashUnrolled(value, model, declared);
    }

    // A null may be read back as an empty text or collection.
    private static bool KeepsNull(TypeModel declared) =>
        declared.Kind == TypeKind.Scalar ? declared.Type.IsValueType : declared.FingerprintPlan.HasShape;

    private ContentHash HashUnrolled(object value, TypeModel model, TypeModel declared)
    {
        var byDepth = CollectionsMarshal.GetValueRefOrAddDefault(_unrolled!, value, out _) ??= [];
        if (!byDepth.TryGetValue((declared, _ancestors.Count), out var hash))
            return byDepth[(declared, _ancestors.Count)] = HashPart(value, model, declared);
        _cache.MarkCut();
        return hash;
    }

    private ContentHash HashPart(object value, TypeModel model, TypeModel declared)
    {
        // A struct is read into a new box, so it changes only with its owner.
        var (scope, hasIdentity) = (_cache.Begin(_ancestors.Count), !declared.Type.IsValueType);
        if (model.CopyPlan is { IsImmutable: false, IsImmutableCollection: false } plan
            && (model.Kind != TypeKind.Composite ? hasIdentity || plan.Fields is not [] : hasIdentity && plan.HasWritableFields))
            _cache.MarkMutable();
        var mutableAt = _cache.MutableAt;
        var hash = HashContent(value, model, declared);

        // The stored form of an immutable value consists of temporary, mutable objects.
        if (model.CopyPlan.IsImmutable)
            _cache.MutableAt = mutableAt;
        if (hasIdentity && _unrolled is null && _cache.HasCut(scope))
        {
            _paths ??= new(ReferenceEqualityComparer.Instance);
            _hasTooManyPaths |= ++CollectionsMarshal.GetValueRefOrAddDefault(_paths, value, out _) > MaxPathsInCycle;
        }

        _cache.End(scope, hasIdentity ? value : null, declared, ItemsHash.Empty with { Sum = hash });
        return hash;
    }

    private ContentHash HashContent(object value, TypeModel model, TypeModel declared)
    {
        if (value is string text)
            return HashText(text);
        if (model.Kind is TypeKind.LibraryValue or TypeKind.Handle or TypeKind.Service && DocumentContent.AppliesTo(value))
        {
            var (content, declaration) = DocumentContent.Of(value);
            return Hash(content, declaration);
        }

        // A system that cannot reach an address reads its refs as dead letters, so its states are not comparable with those of others.
        if (value is DeadLetterActorRef)
            Meet(TypeModel.Of(typeof(DeadLetterActorRef))).StoredFormShape = Fingerprint.OfText(nameof(DeadLetterActorRef));

        // Other replicas may still know a renamed type by its former name.
        if (value is Type named && named.IsDefined(typeof(FormerNameAttribute), inherit: false))
            Meet(TypeModel.Of(named));
        if (model.Kind is TypeKind.Handle or TypeKind.Service || declared.Kind == TypeKind.Service)
            return HashText(LibraryContent.OfHandle(value));

        _ancestors.Add(value);
        var hash = model.Kind == TypeKind.Collection
            ? HashItems(value, model, declared.Kind == TypeKind.Collection ? declared.Collection : null, model == declared)
            : HashMembers(value, Meet(model), isSubtype: model != declared);
        _ancestors.RemoveAt(_ancestors.Count - 1);
        return hash;
    }

    private ContentHash HashText(ReadOnlySpan<char> text)
    {
        _cache.Position += text.Length / UnitsPerValue;
        return ScalarContent.OfText(text);
    }

    // Only the declared type promises an order, because a serializer may replace the collection with any other that fits it.
    private ContentHash HashItems(object collection, TypeModel model, CollectionModel? declared, bool isDeclaredType)
    {
        var items = _collections.Hash(collection, model, declared?.Item ?? Undeclared, _ancestors.Count);
        var exact = declared is { Order: not ItemOrder.None } ? items.Ordered : items.Sum.Exact;

        // An empty collection may have been read back from a null.
        if (_isLossless && model.Collection.IsSet && items != ItemsHash.Empty)
            exact += Fingerprint.OfText(LibraryContent.OfComparer(model.Collection.CustomComparer(collection)));
        if (_isLossless && isDeclaredType && model.FingerprintPlan.BesideItems is [_, ..] members)
        {
            if (Meet(model) is { StoredFormShape: 0 } type)
                type.StoredFormShape = HashedType.ShapeOf(members);
            foreach (var member in members)
                exact = Fingerprint.Append(exact, Hash(member.Get(collection), member.Model).Exact);
        }

        return items.Sum with { Exact = exact };
    }

    private ContentHash HashMembers(object owner, HashedType type, bool isSubtype)
    {
        if (type.Members is [] && !type.Model.FingerprintPlan.HasShape)
            return HashStoredForm(owner, type);
        var blanks = type.Blanks ??= BlanksOf(type);
        var (exact, summary, withoutDefaults) = ContentHash.Of(isSubtype ? type.Name : 0);
        for (var i = 0; i < type.Members.Length; i++)
        {
            var member = type.Members[i];
            var hash = Hash(member.Get(owner), member.Model);
            exact = Fingerprint.Append(exact, hash.Exact);
            var (unset, byDefault) = blanks[i];
            if (hash.Exact == unset.Exact)
                continue;
            summary += Summarize(hash.Summary, unset.Summary);
            withoutDefaults += hash.Exact == byDefault.Exact ? 0 : Summarize(hash.WithoutDefaults, unset.WithoutDefaults);
        }

        return new ContentHash(exact, summary, withoutDefaults);

        // A zero counts if the member's initializer gives another value.
        static ulong Summarize(ulong value, ulong unset) => Fingerprint.Mix(value == 0 && unset != 0 ? Fingerprint.Mix(1) : value);
    }

    private ContentHash HashStoredForm(object value, HashedType type)
    {
        if (_json is null || (type.Model.Kind != TypeKind.LibraryValue && !_isLossless))
            return default;
        if (type.StoredFormShape == 0)
            type.StoredFormShape = Fingerprint.OfText(LibraryContent.Describe(type.Model.Type, _json));
        return Hash(LibraryContent.StoredForm(value, type.Model, _json), Undeclared);
    }

    private (ContentHash Unset, ContentHash Default)[] BlanksOf(HashedType type)
    {
        if (IsForBlanks || !type.Model.FingerprintPlan.HasShape)
            return new (ContentHash, ContentHash)[type.Members.Length];
        var access = type.Model.Type.GetConstructors() is [] ? BindingFlags.NonPublic : BindingFlags.Public;
        var (unset, defaults) = (Create(hasDefaults: false), Create(hasDefaults: true));

        // If the constructor rejects unset arguments, the default of an added member cannot be told from a value that a handler has set.
        if (defaults is null && (access == BindingFlags.Public || !type.Model.Type.IsValueType))
            type.StoredFormShape = type.Shape;
        unset ??= defaults;
        return Array.ConvertAll(type.Members, member => (HashIn(unset, member), HashIn(defaults, member)));

        ContentHash HashIn(object? blank, StateMember member) =>
            blank is null ? default : BlankHasher.Of(member.Get(blank), member.Type).Content;

        object? Create(bool hasDefaults)
        {
            try
            {
                return FingerprintSummary.CreateBlank(type.Model.Type, hasDefaults, access);
            }
            catch (Exception thrown) when (thrown is NotSupportedException or ArgumentException)
            {
                // Reflection cannot pass a span.
                return null;
            }
        }
    }

    private HashedType Meet(TypeModel model)
    {
        var type = _types.Of(model);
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
