using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;

namespace Akka.Smr.Values.Json.Collections;

/// <summary>
/// Maps collection interfaces to concrete types, and constructs the collections that Newtonsoft.Json cannot construct or would fill in the
/// wrong order.
/// </summary>
internal static class CollectionTypes
{
    private static readonly Dictionary<Type, Type> OfInterfaces = new()
    {
        [typeof(IEnumerable<>)] = typeof(List<>),
        [typeof(IReadOnlyCollection<>)] = typeof(List<>),
        [typeof(IReadOnlyList<>)] = typeof(List<>),
        [typeof(IReadOnlySet<>)] = typeof(HashSet<>),
        [typeof(IDictionary<,>)] = typeof(Dictionary<,>),
        [typeof(IReadOnlyDictionary<,>)] = typeof(Dictionary<,>),
        [typeof(IImmutableDictionary<,>)] = typeof(ImmutableDictionary<,>),
    };

    private static readonly Dictionary<Type, string> Factories = new()
    {
        [typeof(ImmutableDictionary<,>)] = nameof(ImmutablePairs),
        [typeof(ImmutableSortedDictionary<,>)] = nameof(SortedPairs),
        [typeof(FrozenDictionary<,>)] = nameof(FrozenPairs),
        [typeof(ReadOnlyDictionary<,>)] = nameof(ReadOnlyPairs),
        [typeof(FrozenSet<>)] = nameof(FrozenItems),
        [typeof(Stack<>)] = nameof(Stacked),
        [typeof(ConcurrentStack<>)] = nameof(ConcurrentlyStacked),
        [typeof(ImmutableStack<>)] = nameof(ImmutablyStacked),
    };

    /// <summary>Returns the concrete type to create for a declared type.</summary>
    public static Type ConcreteType(Type declared) =>
        declared.IsInterface && DefinitionOf(declared) is { } definition && OfInterfaces.TryGetValue(definition, out var made)
            ? made.MakeGenericType(declared.GetGenericArguments())
            : declared;

    /// <summary>Returns a function that builds the collection from its items; null if the type needs no special handling.</summary>
    public static Func<object, object>? FactoryOf(Type type) =>
        DefinitionOf(type) is { } definition && Factories.TryGetValue(definition, out var maker)
            ? typeof(CollectionTypes).GetMethod(maker, BindingFlags.Static | BindingFlags.NonPublic)!
                .MakeGenericMethod(type.GetGenericArguments()).CreateDelegate<Func<object, object>>()
            : null;

    /// <summary>
    /// Returns true if the collection is created before its items are read. Only such a collection can be referenced by its items or by
    /// later objects.
    /// </summary>
    public static bool IsFilledAfterwards(Type type) =>
        type.IsClass && !type.IsArray && FactoryOf(type) is null && type.GetConstructor([]) is not null
        && ItemsOf(type).Any(item => typeof(ICollection<>).MakeGenericType(item).IsAssignableFrom(type));

    /// <summary>Returns the entry type of a dictionary; null for any other type.</summary>
    public static Type? ItemOfPairs(Type type) =>
        ItemsOf(type).FirstOrDefault(item => DefinitionOf(item) == typeof(KeyValuePair<,>));

    /// <summary>
    /// Returns the type under which a collection is serialized. That is its own type, unless a reader cannot construct it, as with the
    /// results of LINQ and collection expressions. Those become arrays, which fit wherever only their interfaces were declared.
    /// </summary>
    public static Type Portable(Type type)
    {
        if (type.IsArray || type == typeof(string) || !typeof(IEnumerable).IsAssignableFrom(type) || IsConstructible(type))
            return type;
        for (var ancestor = type.BaseType; ancestor is not null; ancestor = ancestor.BaseType)
        {
            if (DefinitionOf(ancestor) is { } definition && Factories.ContainsKey(definition))
                return ancestor;
        }

        if (ItemsOf(type).ToArray() is not [var item])
            return type;
        if (DefinitionOf(item) == typeof(KeyValuePair<,>) && Implements(type, typeof(IReadOnlyDictionary<,>)))
            return typeof(Dictionary<,>).MakeGenericType(item.GetGenericArguments());

        // These hold more than their items.
        return Implements(type, typeof(IGrouping<,>)) || Implements(type, typeof(ILookup<,>)) ? type : item.MakeArrayType();
    }

    private static bool IsConstructible(Type type) =>
        (DefinitionOf(type) is { } definition
            && (Factories.ContainsKey(definition) || definition.Namespace == typeof(ImmutableArray).Namespace))
        || type.GetConstructor(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic, []) is not null
        || type.IsValueType
        || (type.IsVisible
            && type.GetConstructors().Any(constructor => constructor.GetParameters() is [var only] && ItemsOf(only.ParameterType).Any()));

    private static IEnumerable<Type> ItemsOf(Type type) =>
        type.GetInterfaces().Append(type).Where(each => DefinitionOf(each) == typeof(IEnumerable<>)).Select(
            each => each.GetGenericArguments()[0]);

    private static bool Implements(Type type, Type definition) => type.GetInterfaces().Any(each => DefinitionOf(each) == definition);

    private static Type? DefinitionOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : null;

    private static ImmutableDictionary<TKey, TValue> ImmutablePairs<TKey, TValue>(object pairs)
        where TKey : notnull => ((IEnumerable<KeyValuePair<TKey, TValue>>)pairs).ToImmutableDictionary();

    private static ImmutableSortedDictionary<TKey, TValue> SortedPairs<TKey, TValue>(object pairs)
        where TKey : notnull => ((IEnumerable<KeyValuePair<TKey, TValue>>)pairs).ToImmutableSortedDictionary();

    private static FrozenDictionary<TKey, TValue> FrozenPairs<TKey, TValue>(object pairs)
        where TKey : notnull => ((IEnumerable<KeyValuePair<TKey, TValue>>)pairs).ToFrozenDictionary();

    private static ReadOnlyDictionary<TKey, TValue> ReadOnlyPairs<TKey, TValue>(object pairs)
        where TKey : notnull =>
            new ReadOnlyDictionary<TKey, TValue>(new Dictionary<TKey, TValue>((IEnumerable<KeyValuePair<TKey, TValue>>)pairs));

    private static FrozenSet<T> FrozenItems<T>(object items) => ((IEnumerable<T>)items).ToFrozenSet();

    // Stacks are enumerated from the top, and filled from the bottom.
    private static Stack<T> Stacked<T>(object items) => new Stack<T>(((IEnumerable<T>)items).Reverse());

    private static ConcurrentStack<T> ConcurrentlyStacked<T>(object items) => new ConcurrentStack<T>(((IEnumerable<T>)items).Reverse());

    private static ImmutableStack<T> ImmutablyStacked<T>(object items) => ImmutableStack.CreateRange(((IEnumerable<T>)items).Reverse());
}
