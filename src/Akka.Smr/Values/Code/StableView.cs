using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Code;

/// <summary>
/// Proves that no command can change the parts of a snapshot, because their sequence refers only to immutable objects. Unlike
/// <see cref="CopyPlan"/>, it trusts no callback or service, which could read the state.
/// </summary>
/// <param name="visitsPerStep">
/// The number of objects after which the proof lets commands run. It defers only the items of immutable collections, which stay the same.
/// </param>
internal sealed class StableView(int visitsPerStep)
{
    // Ends the proof for cyclic objects.
    private const int MaxDepth = 64;

    // An object whose proof takes more visits is remembered, because many others may share it.
    private const int MaxRepeatedVisits = 16;

    // A proof that fails later costs a snapshot, so only a large one is deferred.
    private const long StepsAtOnce = 8;

    private static readonly ConcurrentDictionary<Type, Shape> Shapes = new();
    private static readonly ImmutableTypes Types = new(ExternalReads.MayBeIn);

    private readonly HashSet<object> _proven = new(ReferenceEqualityComparer.Instance);
    private readonly Stack<(IEnumerator Items, Type Declared, int Depth)> _deferred = [];
    private object? _root;
    private long _visits;
    private long _endOfStep;

    /// <summary>False if the snapshot has needed no proof.</summary>
    public bool HasBegun => _root is not null;

    /// <summary>True if a view was accepted, and a part was later found to be changeable.</summary>
    public bool IsRefuted { get; private set; }

    /// <summary>
    /// Returns a sequence of the parts that is stable unless <see cref="Continue"/> refutes it, or null without a proof. The enumeration
    /// must not have begun, and must read its first part before the next command.
    /// </summary>
    public IEnumerable<T>? Begin<T>(IEnumerable<T> parts)
    {
        // A list may belong to the state, but a copy of its references does not.
        if (parts is ICollection<T> && !KnownTypes.IsImmutableCollection(parts.GetType()))
            parts = parts.ToImmutableArray();
        (_root, _endOfStep) = (parts, StepsAtOnce * visitsPerStep);
        if (IsStable(parts, typeof(object), MaxDepth))
            return parts;
        _deferred.Clear();
        return null;
    }

    /// <summary>Inspects the next deferred items, or all of them.</summary>
    public void Continue(bool toEnd)
    {
        _endOfStep = toEnd ? long.MaxValue : _visits + visitsPerStep;
        while (!IsRefuted && _visits < _endOfStep && _deferred.TryPop(out var next))
            IsRefuted = !HasStableItems(next.Items, next.Declared, next.Depth);
    }

    /// <summary>Refutes the proof of an accepted view, because the serializer of a part may read the state.</summary>
    public void Refute() => IsRefuted = true;

    private static Shape ShapeOf(Type type)
    {
        var isWritable = type.IsValueType && !KnownTypes.IsScalar(type) && !ImmutableTypes.HasReadOnlyFields(type);
        if (Types.IsImmutable(type))
            return new Shape(isWritable, [], null);
        if (KnownTypes.IsImmutableCollection(type))
            return new Shape(false, null, TypeModel.Of(type).Collection, Types.HasImmutableItems(type));
        if (!(type.IsValueType || ImmutableTypes.HasReadOnlyFields(type) || IsIterator(type)) || Types.HasOtherSource(type))
            return new Shape(false, null, null);
        return new Shape(isWritable, [.. StateMember.Of(type).Where(static member => !Types.HoldsImmutable(member.Type))], null);
    }

    // Only its own enumeration writes the fields of an iterator.
    private static bool IsIterator(Type type) => type.IsAssignableTo(typeof(IEnumerator))
        && (type.Assembly == typeof(Enumerable).Assembly || type.IsDefined(typeof(CompilerGeneratedAttribute)));

    private bool IsStable(object? value, Type declared, int depth)
    {
        var start = _visits++;
        if (value is null)
            return true;
        var shape = Shapes.GetOrAdd(value.GetType(), ShapeOf);
        if (shape.IsWritableStruct && !declared.IsValueType)
            return false;
        if (shape.Fields is [] || _proven.Contains(value))
            return true;
        if (depth == 0 || !HasStableContent(value, shape, depth - 1))
            return false;
        if (_visits - start > MaxRepeatedVisits && !declared.IsValueType)
            _proven.Add(value);
        return true;
    }

    private bool HasStableContent(object value, Shape shape, int depth)
    {
        if (value is Delegate callback)
            return callback.HasSingleTarget && !ExternalReads.MayBeIn(callback.Method) && IsStable(callback.Target, typeof(object), depth);
        if (shape.Collection is { } collection)
            return IsStableComparer(collection.CustomComparer(value), depth) && IsStableComparer(collection.SecondaryComparer(value), depth)
                && (shape.HasImmutableItems || HasStableItems(collection.Items(value).GetEnumerator(), collection.ItemType, depth));
        foreach (var field in shape.Fields ?? [])
        {
            var content = field.Get(value);
            var isStable = value == _root && field.Field.Name == IteratorOwner.FieldName && !KnownTypes.IsImmutableCollection(field.Type)
                ? IsStableOwner(content, field.Field, depth)
                : IsStable(content, field.Type, depth);
            if (!isStable)
                return false;
        }

        return shape.Fields is not null;
    }

    // The string comparers of .NET have mutable caches.
    private bool IsStableComparer(object? comparer, int depth) =>
        comparer is null || (comparer is StringComparer && comparer.GetType().Assembly == typeof(StringComparer).Assembly)
        || IsStable(comparer, comparer.GetType(), depth);

    private bool IsStableOwner(object? owner, FieldInfo holder, int depth) =>
        IteratorOwner.FieldsReadAtStart(holder)?.TrueForAll(field => IsStable(field.GetValue(owner), field.FieldType, depth))
        ?? IsStable(owner, holder.FieldType, depth);

    private bool HasStableItems(IEnumerator items, Type declared, int depth)
    {
        // The first item is never deferred, so that a second collection with mutable items is usually found before any command runs.
        while (items.MoveNext())
        {
            if (!IsStable(items.Current, declared, depth))
                return false;
            if (_visits < _endOfStep)
                continue;
            _deferred.Push((items, declared, depth));
            return true;
        }

        (items as IDisposable)?.Dispose();
        return true;
    }

    /// <param name="IsWritableStruct">True if a boxed instance can change, through an interface.</param>
    /// <param name="Fields">The fields whose values must be stable too; null for a collection, or if the instance can change.</param>
    /// <param name="Collection">The items that must be stable too.</param>
    /// <param name="HasImmutableItems">True if only the comparers of the collection need a proof.</param>
    private sealed record Shape(bool IsWritableStruct, StateMember[]? Fields, CollectionModel? Collection, bool HasImmutableItems = false);
}
