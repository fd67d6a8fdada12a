using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>
/// Finds mutable data that a snapshot's view shares with the live state. Commands would change such a view while it is enumerated. Only a
/// sample of each side is inspected, so the time does not depend on the size of the state.
/// </summary>
internal static class SharedState
{
    private const int MaxObjects = 1024;
    private const int MaxItems = 16;

    /// <summary>Returns the type of the shared data; null if none is found.</summary>
    /// <param name="view">The enumerator of the parts.</param>
    /// <param name="state">The objects that own the state: an actor, closures or collections.</param>
    public static Type? Find(object view, object?[] state)
    {
        var live = Sample(state).Where(static one => IsMutable(one.Value, one.Owner)).Select(static one => KeyOf(one.Value))
            .ToHashSet(ReferenceEqualityComparer.Instance);
        return live.Count == 0 ? null : Sample([view]).FirstOrDefault(one => live.Contains(KeyOf(one.Value))).Value?.GetType();
    }

    // The two samples may hold different items of a large collection, so the application's objects are matched by their class.
    private static object KeyOf(object value) => value is Array || KnownTypes.IsLibrary(value.GetType()) ? value : value.GetType();

    private static bool IsScope(object? value) =>
        value is null or ActorBase || value.GetType().IsDefined(typeof(CompilerGeneratedAttribute));

    private static bool IsMutable(object value, object? owner) => value switch
    {
        // An array inside the state is usually a value that is replaced whole.
        Array array => array.Length > 0 && IsScope(owner),
        _ when value is ValueType || IsScope(value) => false,
        _ when KnownTypes.IsLibrary(value.GetType()) =>
            value is IEnumerable && value.GetType().Namespace is "System.Collections.Generic" or "System.Collections.Concurrent",

        // An object in a field of the actor may be a service or a counter. Its collections still count.
        _ => !IsScope(owner) && FieldsOf(value).Any(static field => !field.IsInitOnly),
    };

    /// <summary>Walks breadth first from the roots.</summary>
    private static IEnumerable<(object Value, object? Owner)> Sample(object?[] roots)
    {
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var pending = new Queue<(object? Value, object? Owner)>(roots.Select(static root => (root, (object?)null)));
        while (seen.Count < MaxObjects && pending.TryDequeue(out var next))
        {
            if (next.Value is not { } value || value is string || value.GetType().IsPrimitive || !seen.Add(value))
                continue;
            yield return (value, next.Owner);
            foreach (var part in PartsOf(value, next.Owner))
                pending.Enqueue((part, value));
        }
    }

    private static IEnumerable<object?> PartsOf(object value, object? owner) => value switch
    {
        Array array => array.Cast<object?>().Take(MaxItems),

        // A selector reads what it has captured. Other callbacks lead to services, and not to state.
        Delegate selector => owner?.GetType().Namespace == "System.Linq" ? [selector.Target] : [],
        _ => FieldsOf(value).Select(field => field.GetValue(value)),
    };

    private static IEnumerable<FieldInfo> FieldsOf(object value) => StateMember.FieldsOf(value.GetType()).Where(static field =>
        field.DeclaringType is { } type && !KnownTypes.IsOwn(type)
        && (type.IsValueType || !KnownTypes.IsLibrary(type) || type.Namespace!.Split('.') is ["System", "Collections" or "Linq", ..]));
}
