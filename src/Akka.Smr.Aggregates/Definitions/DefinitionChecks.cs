using System.Collections;
using System.Reflection;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>
/// Mistakes in an aggregate's class that would show late, and on some replicas only. A program may have run with them, so a node warns and starts; a test fails.
/// </summary>
internal static class DefinitionChecks
{
    private const int MostDepth = 8;

    /// <summary>A sentence for each.</summary>
    /// <param name="definition">What the class has declared.</param>
    /// <param name="readBack">Its first state, after it has been bytes.</param>
    public static IEnumerable<string> Of(AggregateDefinition definition, object? readBack)
    {
        foreach (var place in LostComparers(definition.Initial, readBack, definition.StateType.Name, MostDepth))
        {
            yield return $"{place} loses its comparer when the state becomes bytes, which happens at different times on each replica: they would decide differently. "
                + "Keep what is compared in the form that counts, in lower case for one, or sort a list in the handler; or bind a serializer that restores the comparer.";
        }

        if (definition.Upgrade is { } upgrade && StateTypeOf(upgrade.Before.Type) is { } old && !old.IsAssignableTo(upgrade.OldState) && !old.IsAssignableFrom(upgrade.OldState))
            yield return $"Upgrade takes a {upgrade.OldState.Name}, and the state of {upgrade.Before.Type.Name} is a {old.Name}: its aggregates can't be read in this version. Write Upgrade<{old.Name}>.";
    }

    private static Type? StateTypeOf(Type? aggregate) =>
        aggregate is null ? null
        : aggregate.IsGenericType && aggregate.GetGenericTypeDefinition() == typeof(Aggregate<>) ? aggregate.GenericTypeArguments[0]
        : StateTypeOf(aggregate.BaseType);

    private static IEnumerable<string> LostComparers(object? before, object? after, string place, int depth)
    {
        if (before is null or string || after is null || ReferenceEquals(before, after) || depth == 0)
            return [];
        if (before is IEnumerable)
            return IsAsGood(ComparerOf(after), ComparerOf(before)) ? [] : [place];

        // Fields, for a property may compute, and throw.
        return
            from field in before.GetType() == after.GetType() && !before.GetType().IsPrimitive ? FieldsOf(before.GetType()) : []
            from lost in LostComparers(field.GetValue(before), field.GetValue(after), $"{place}.{field.Name.TrimStart('<').Split('>')[0]}", depth - 1)
            select lost;
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null ? [] : type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly).Concat(FieldsOf(type.BaseType));

    private static object? ComparerOf(object collection) =>
        collection.GetType().GetProperties().FirstOrDefault(static property => property.Name is "KeyComparer" or "Comparer")?.GetValue(collection);

    /// <summary>Texts are equal by their letters in any case, and ordered by them where .NET knows no cultures.</summary>
    private static bool IsAsGood(object? now, object? before) => before is null || before.Equals(now) || (now is not null && before is not StringComparer && before.GetType() == now.GetType())
        || (StringComparer.Ordinal.Equals(before) && (ReferenceEquals(now, EqualityComparer<string>.Default) || (now is IComparer<string> order && order.Compare("a", "B") > 0)));
}
