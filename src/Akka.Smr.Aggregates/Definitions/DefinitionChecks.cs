using System.Collections;
using System.Reflection;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>
/// Detects mistakes in an aggregate class that would show up late and only on some replicas. Existing programs may contain them, so a node
/// logs a warning and starts, whereas a test fails.
/// </summary>
internal static class DefinitionChecks
{
    private const int MaxDepth = 8;

    /// <summary>Returns one message per mistake.</summary>
    /// <param name="definition">The declarations of the class.</param>
    /// <param name="readBack">The initial state after a serialization round trip.</param>
    public static IEnumerable<string> Of(AggregateDefinition definition, object? readBack)
    {
        foreach (var path in LostComparers(definition.Initial, readBack, definition.StateType.Name, MaxDepth))
        {
            yield return $"{path} loses its comparer when the state is serialized. "
                + $"That happens at different times on each replica, so the replicas would diverge. "
                + "Store normalized keys (for example in lower case), sort a list in the handler, or bind a serializer that restores "
                + "the comparer.";
        }

        if (definition.Upgrade is { } upgrade && StateTypeOf(upgrade.Before.Type) is { } old && !old.IsAssignableTo(upgrade.OldState)
            && !old.IsAssignableFrom(upgrade.OldState))
            yield return $"Upgrade takes a {upgrade.OldState.Name}, but the state of {upgrade.Before.Type.Name} is a {old.Name}, so this "
                + $"version cannot read its aggregates. Write Upgrade<{old.Name}>.";
    }

    private static Type? StateTypeOf(Type? aggregate) =>
        aggregate is null ? null
        : aggregate.IsGenericType && aggregate.GetGenericTypeDefinition() == typeof(Aggregate<>) ? aggregate.GenericTypeArguments[0]
        : StateTypeOf(aggregate.BaseType);

    private static IEnumerable<string> LostComparers(object? before, object? after, string path, int depth)
    {
        if (before is null or string || after is null || ReferenceEquals(before, after) || depth == 0)
            return [];
        if (before is IEnumerable)
            return IsEquivalent(ComparerOf(after), ComparerOf(before)) ? [] : [path];

        // Reads fields, because a property may compute its value and throw.
        return
            from field in before.GetType() == after.GetType() && !before.GetType().IsPrimitive ? FieldsOf(before.GetType()) : []
            from lost in LostComparers(
                field.GetValue(before), field.GetValue(after), $"{path}.{field.Name.TrimStart('<').Split('>')[0]}", depth - 1)
            select lost;
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null ? [] : type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly)
            .Concat(FieldsOf(type.BaseType));

    private static object? ComparerOf(object collection) =>
        collection.GetType().GetProperties().FirstOrDefault(
            static property => property.Name is "KeyComparer" or "Comparer")?.GetValue(collection);

    /// <summary>
    /// Returns true if the restored comparer is equivalent. String equality is ordinal by default, and so is string order in
    /// globalization-invariant mode.
    /// </summary>
    private static bool IsEquivalent(object? now, object? before) => before is null || before.Equals(now)
        || (now is not null && before is not StringComparer && before.GetType() == now.GetType())
        || (StringComparer.Ordinal.Equals(before)
            && (ReferenceEquals(now, EqualityComparer<string>.Default) || (now is IComparer<string> order && order.Compare("a", "B") > 0)));
}
