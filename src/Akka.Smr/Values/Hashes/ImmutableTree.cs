using System.Collections.Concurrent;
using System.Reflection;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Hashes;

/// <summary>
/// Reads the nodes of .NET's immutable lists, sets and dictionaries. A changed collection shares all but a few nodes with its predecessor.
/// The nodes are private, so a collection whose layout is not recognized has no tree, and must be enumerated.
/// </summary>
internal sealed class ImmutableTree
{
    private static readonly ConcurrentDictionary<TypeModel, ImmutableTree?> Trees = new();

    private ImmutableTree()
    {
    }

    /// <summary>Reads the root node from the collection. For <see cref="Collisions"/>, it reads it from a node of the outer tree.</summary>
    public required Func<object, object?> Root { get; init; }

    /// <summary>Null in the empty node, which ends every branch.</summary>
    public required StateMember Left { get; init; }

    public required StateMember Right { get; init; }

    public required Func<object, object?> Item { get; init; }

    /// <summary>The further items with the hash code of a node's item; null if the tree is not ordered by hash codes.</summary>
    public ImmutableTree? Collisions { get; init; }

    public static ImmutableTree? Of(TypeModel collection) => Trees.GetOrAdd(
        collection,
        static model => model.CopyPlan.IsImmutableCollection && Field(model.Type, "_root") is { } root
            ? Describe(root.Get, root.Type, model.Collection.ItemType)
            : null);

    private static ImmutableTree? Describe(Func<object, object?> root, Type node, Type item)
    {
        if (Field(node, "_left") is not { } left || Field(node, "_right") is not { } right)
            return null;
        if (Field(node, "_value") is not { } value)
            return Field(node, "_key") is { } key && key.Type == item ? Tree(key.Get) : null;
        if (node.GetProperty("Value", BindingFlags.Instance | BindingFlags.Public) is { } pair && pair.PropertyType == item)
            return Tree(pair.GetValue);
        return Field(value.Type, "_firstValue") is { } first && first.Type == item && Field(value.Type, "_additionalElements") is { } more
            && Describe(owner => more.Get(value.Get(owner)!), more.Type, item) is { } others
                ? Tree(owner => first.Get(value.Get(owner)!), others)
                : null;

        ImmutableTree Tree(Func<object, object?> itemOf, ImmutableTree? collisions = null) =>
            new() { Root = root, Left = left, Right = right, Item = itemOf, Collisions = collisions };
    }

    private static StateMember? Field(Type type, string name) => StateMember.Of(type).FirstOrDefault(member => member.Name == name);
}
