using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>
/// Keeps the comparer of a set or dictionary of strings, if it means the same on every node. A mark after the array's opening bracket names
/// it: a tab, and as many spaces as its number. Earlier versions read that as white space.
/// </summary>
internal static class StoredComparers
{
    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    // The positions are stored.
    private static readonly StringComparer?[] Known =
    [
        null, StringComparer.Ordinal, StringComparer.OrdinalIgnoreCase, StringComparer.InvariantCulture,
        StringComparer.InvariantCultureIgnoreCase,
    ];

    /// <summary>Returns the comparer whose mark starts the text, or null.</summary>
    public static StringComparer? At(ReadOnlySpan<char> text) =>
        text is ['\t', .. var rest] ? Known.ElementAtOrDefault(rest.IndexOfAnyExcept(' ')) : null;

    /// <summary>Makes a contract pass the mark to the writer. Json.NET may then refuse to read with that contract.</summary>
    public static void Write(JsonArrayContract contract)
    {
        if (!HasStringKeys(contract) || (ComparerProperty(contract.UnderlyingType) ?? WrappedProperty(contract.UnderlyingType)) is null)
            return;
        contract.OnSerializingCallbacks.Add(static (collection, _) => PayloadWriter.ComparerMark = MarkOf(collection));
        contract.OnSerializedCallbacks.Add(static (_, _) => PayloadWriter.ComparerMark = null);
    }

    /// <summary>Makes a contract create its collection with the marked comparer.</summary>
    public static void Read(JsonArrayContract contract)
    {
        if (!HasStringKeys(contract))
            return;
        var type = contract.CreatedType;
        if (contract is { OverrideCreator: { } create, HasParameterizedCreator: true })
        {
            var build = contract.CollectionItemType!.GenericTypeArguments is [_, var value]
                ? typeof(StoredComparers).GetMethod(nameof(BuildPairs), BindingFlags.Static | BindingFlags.NonPublic)!
                    .MakeGenericMethod(value).CreateDelegate<Func<Type, object, StringComparer, object?>>()
                : BuildSet;
            contract.OverrideCreator = items =>
                (PayloadReader.Current?.Comparer is { } comparer ? build(type, items[0]!, comparer) : null) ?? create(items);
        }
        else if (contract.DefaultCreator is { } createEmpty && type.Namespace?.StartsWith("System.", StringComparison.Ordinal) == true
            && (type.GetConstructor([typeof(IEqualityComparer<string>)]) ?? type.GetConstructor([typeof(IComparer<string>)])) is { } with)
        {
            contract.DefaultCreator = () => PayloadReader.Current?.Comparer is { } comparer ? with.Invoke([comparer]) : createEmpty();
        }
    }

    private static bool HasStringKeys(JsonArrayContract contract) => contract.CollectionItemType is { } item && (item == typeof(string)
        || (item.GenericTypeArguments is [var key, _] && key == typeof(string) && item.Name == typeof(KeyValuePair<,>).Name));

    private static PropertyInfo? ComparerProperty(Type type) =>
        Array.Find(type.GetProperties(), static property => property.Name is "KeyComparer" or "Comparer");

    private static PropertyInfo? WrappedProperty(Type type) =>
        type.Name == typeof(ReadOnlyDictionary<,>).Name ? type.GetProperty("Dictionary", Instance) : null;

    private static string? MarkOf(object collection)
    {
        if (WrappedProperty(collection.GetType())?.GetValue(collection) is { } wrapped)
            return MarkOf(wrapped);
        var number = Array.IndexOf(Known, ComparerProperty(collection.GetType())?.GetValue(collection) as StringComparer);
        return number > 0 ? "\t".PadRight(1 + number) : null;
    }

    private static object? BuildSet(Type type, object stored, StringComparer comparer)
    {
        var items = (IEnumerable<string>)stored;
        return type == typeof(ImmutableHashSet<string>) ? items.ToImmutableHashSet(comparer)
            : type == typeof(ImmutableSortedSet<string>) ? items.ToImmutableSortedSet(comparer)
            : type == typeof(FrozenSet<string>) ? items.ToFrozenSet(comparer)
            : null;
    }

    private static object? BuildPairs<TValue>(Type type, object stored, StringComparer comparer)
    {
        var pairs = (IEnumerable<KeyValuePair<string, TValue>>)stored;
        return type == typeof(ImmutableDictionary<string, TValue>) ? pairs.ToImmutableDictionary(comparer)
            : type == typeof(ImmutableSortedDictionary<string, TValue>) ? pairs.ToImmutableSortedDictionary(comparer)
            : type == typeof(FrozenDictionary<string, TValue>) ? pairs.ToFrozenDictionary(comparer)
            : type == typeof(ReadOnlyDictionary<string, TValue>) ? pairs.ToDictionary(comparer).AsReadOnly()
            : null;
    }
}
