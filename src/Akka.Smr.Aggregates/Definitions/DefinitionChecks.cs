namespace Akka.Smr.Aggregates.Definitions;

/// <summary>
/// Detects mistakes in an aggregate class that would show up late, or only as a wrong state. Existing programs may contain them, so a shard
/// logs a warning and starts, whereas a test fails. A new region is not bootstrapped with a handler that never runs.
/// </summary>
internal static class DefinitionChecks
{
    /// <summary>Returns one message per mistake.</summary>
    /// <param name="definition">The declarations of the class.</param>
    /// <param name="initialLoss">What the initial state loses in serialization; null if nothing.</param>
    public static IEnumerable<string> Of(AggregateDefinition definition, string? initialLoss)
    {
        if (initialLoss is not null)
            yield return initialLoss;
        if (definition.Upgrade is { } upgrade && StateTypeOf(upgrade.Before.Type) is { } old && !old.IsAssignableTo(upgrade.OldState)
            && !old.IsAssignableFrom(upgrade.OldState))
            yield return $"Upgrade takes a {upgrade.OldState.Name}, but the state of {upgrade.Before.Type.Name} is a {old.Name}, so this "
                + $"version cannot read its aggregates. Write Upgrade<{old.Name}>.";
        foreach (var unreachable in definition.UnreachableHandlers)
            yield return unreachable;
    }

    private static Type? StateTypeOf(Type? aggregate) =>
        aggregate is null ? null
        : aggregate.IsGenericType && aggregate.GetGenericTypeDefinition() == typeof(Aggregate<>) ? aggregate.GenericTypeArguments[0]
        : StateTypeOf(aggregate.BaseType);
}
