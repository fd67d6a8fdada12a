using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Json.Collections;

namespace Akka.Smr.Values.Types;

/// <summary>The order that a collection type promises.</summary>
internal enum ItemOrder
{
    /// <summary>None that is the same in every process.</summary>
    None,

    /// <summary>The items are ordered, and can only be enumerated.</summary>
    Sequential,

    /// <summary>The items are ordered, and can be read by index.</summary>
    Indexed,
}

/// <summary>Gives untyped access to the items of a collection type. A dictionary is a set of key-value pairs.</summary>
internal abstract class CollectionModel
{
    private static readonly Type[] Sets =
        [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IImmutableSet<>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>)];

    private static readonly Type[] Sequences =
    [
        typeof(Queue<>), typeof(Stack<>), typeof(LinkedList<>), typeof(ConcurrentQueue<>), typeof(ConcurrentStack<>),
        typeof(IImmutableQueue<>), typeof(IImmutableStack<>),
    ];

    private readonly ComparerAccess _comparer;

    protected CollectionModel(Type type, Type item)
    {
        ItemType = item;
        bool Is(Type definition) =>
            KnownTypes.Implemented(type, definition) is not null
            || TypeHierarchy.Of(type).Any(level => KnownTypes.DefinitionOf(level) == definition);
        var isMemory = IsMemory(type);
        IsSet = Array.Exists(Sets, Is) || type.IsAssignableTo(typeof(IDictionary));
        Order = IsSet ? ItemOrder.None
            : isMemory || Is(typeof(IList<>)) || Is(typeof(IReadOnlyList<>)) || type.IsAssignableTo(typeof(IList)) ? ItemOrder.Indexed
            : Array.Exists(Sequences, Is) || type == typeof(BitArray) || type.Name is "FSharpList`1" or "ByteString" ? ItemOrder.Sequential
            : ItemOrder.None;
        HasCount = isMemory || Is(typeof(ICollection<>)) || Is(typeof(IReadOnlyCollection<>)) || type.IsAssignableTo(typeof(ICollection));
        _comparer = ComparerAccess.Of(type);
    }

    public Type ItemType { get; }

    public TypeModel Item => field ??= TypeModel.Of(ItemType);

    /// <summary>True for a set or dictionary.</summary>
    public bool IsSet { get; }

    public ItemOrder Order { get; }

    /// <summary>True if the type knows its number of items without enumerating them.</summary>
    public bool HasCount { get; }

    public static bool AppliesTo(Type type) => type.IsAssignableTo(typeof(IEnumerable)) || IsMemory(type) || QueueOf(type) is not null;

    public static CollectionModel Of(Type type)
    {
        var item = type.IsArray ? type.GetElementType()!
            : IsMemory(type) ? type.GenericTypeArguments[0]
            : QueueOf(type) is { } queue ? typeof(ValueTuple<,>).MakeGenericType(queue.GenericTypeArguments)
            : KnownTypes.Implemented(type, typeof(IEnumerable<>))?.GenericTypeArguments[0] ?? typeof(object);
        return (CollectionModel)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(item), type)!;
    }

    /// <summary>Returns the items. An uninitialized <see cref="ImmutableArray{T}"/> or <see cref="ArraySegment{T}"/> has none.</summary>
    public abstract IEnumerable Items(object collection);

    /// <summary>Returns the number of items; null if only enumerating them would tell.</summary>
    public abstract int? Count(object collection);

    /// <summary>Returns an item of an indexed collection, or of an array of any rank in row-major order.</summary>
    public abstract object? ItemAt(object collection, int index);

    /// <summary>Replaces an item of an array whose element type is exactly <see cref="ItemType"/>.</summary>
    public abstract void SetItem(Array array, int index, object? item);

    /// <summary>Returns true if both are arrays or lists of equal scalars. False means that they must be compared item by item.</summary>
    public abstract bool HasSameScalars(object left, object right);

    /// <summary>Rebuilds a set or dictionary in place if copying its keys has changed their hash codes.</summary>
    public abstract void Rehash(object collection);

    /// <summary>Returns the collection's comparer; null if it has none, or one that behaves as the default does.</summary>
    public object? CustomComparer(object collection)
    {
        // String order is ordinal by default in globalization-invariant mode.
        var comparer = _comparer.CustomComparer(collection);
        return StringComparer.Ordinal.Equals(comparer) && Comparer<string>.Default.Compare("a", "B") > 0 ? null : comparer;
    }

    /// <inheritdoc cref="ComparerAccess.SecondaryComparer" />
    public object? SecondaryComparer(object collection) => _comparer.SecondaryComparer(collection);

    private static bool IsMemory(Type type) =>
        KnownTypes.DefinitionOf(type) == typeof(Memory<>) || KnownTypes.DefinitionOf(type) == typeof(ReadOnlyMemory<>);

    private static Type? QueueOf(Type type) =>
        TypeHierarchy.Of(type).FirstOrDefault(static level => KnownTypes.DefinitionOf(level) == typeof(PriorityQueue<,>));

    private static object RebuildDictionary<TKey, TValue>(object dictionary, KeyValuePair<TKey, TValue>[] items)
        where TKey : notnull => dictionary is FrozenDictionary<TKey, TValue> frozen
            ? items.ToFrozenDictionary(frozen.Comparer)
            : ((IImmutableDictionary<TKey, TValue>)dictionary).Clear().AddRange(items);

    private sealed class Typed<T>(Type type) : CollectionModel(type, typeof(T))
    {
        private readonly PropertyInfo? _queueItems = QueueOf(type)?.GetProperty("UnorderedItems");
        private readonly bool _hasScalars = KnownTypes.IsScalar(typeof(T)) && typeof(T) != typeof(DateTimeOffset);

        public override IEnumerable Items(object collection) => collection switch
        {
            ImmutableArray<T> { IsDefault: true } or ArraySegment<T> { Array: null } => Array.Empty<T>(),
            Memory<T> memory => MemoryMarshal.ToEnumerable<T>(memory),
            ReadOnlyMemory<T> memory => MemoryMarshal.ToEnumerable(memory),
            _ when _queueItems is not null => (IEnumerable)_queueItems.GetValue(collection)!,

            // The untyped enumerator of some dictionaries returns entries of another type.
            IEnumerable<T> items when IsSet => items.Select(static item => item),
            _ => (IEnumerable)collection,
        };

        public override int? Count(object collection) => collection switch
        {
            ImmutableArray<T> { IsDefault: true } => 0,
            IReadOnlyCollection<T> items => items.Count,
            ICollection<T> items => items.Count,
            ICollection items => items.Count,
            Memory<T> memory => memory.Length,
            ReadOnlyMemory<T> memory => memory.Length,
            _ => null,
        };

        public override object? ItemAt(object collection, int index) => collection switch
        {
            IReadOnlyList<T> items => items[index],
            IList<T> items => items[index],
            Array array => Elements(array)[index],
            Memory<T> memory => memory.Span[index],
            ReadOnlyMemory<T> memory => memory.Span[index],
            _ => ((IList)collection)[index],
        };

        public override void SetItem(Array array, int index, object? item) => Elements(array)[index] = (T)item!;

        public override bool HasSameScalars(object left, object right) =>
            _hasScalars && Order == ItemOrder.Indexed && left is IEnumerable<T> first and not ImmutableArray<T> { IsDefault: true }
            && right is IReadOnlyList<T> second and not ImmutableArray<T> { IsDefault: true }
            && left is not ArraySegment<T> && right is not ArraySegment<T> && first.SequenceEqual(second);

        public override void Rehash(object collection)
        {
            if (collection is not ICollection<T> set || set.All(set.Contains))
                return;
            var items = set.ToArray();
            if (!set.IsReadOnly)
            {
                set.Clear();
                Array.ForEach(items, set.Add);
                return;
            }

            // Other objects already refer to this instance, so it takes over the fields of the rebuilt one.
            var rebuilt = collection switch
            {
                FrozenSet<T> frozen => items.ToFrozenSet(frozen.Comparer),
                IImmutableSet<T> immutable => immutable.Clear().Union(items),
                _ when KnownTypes.IsImmutableCollection(collection.GetType()) => typeof(CollectionModel)
                    .GetMethod(nameof(RebuildDictionary), BindingFlags.Static | BindingFlags.NonPublic)!
                    .MakeGenericMethod(typeof(T).GenericTypeArguments).Invoke(null, [collection, items]),
                _ => null,
            };
            if (rebuilt?.GetType() != collection.GetType())
                return;
            foreach (var member in StateMember.Of(collection.GetType()))
                member.Set(collection, member.Get(rebuilt));
        }

        private static Span<T> Elements(Array array) =>
            MemoryMarshal.CreateSpan(ref Unsafe.As<byte, T>(ref MemoryMarshal.GetArrayDataReference(array)), array.Length);
    }
}
