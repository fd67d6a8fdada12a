using System.Collections.Immutable;
using System.Reflection;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>Creates the initial state of an aggregate whose class does not provide one.</summary>
internal static class InitialState
{
    /// <summary>
    /// Creates a state of default values. Throws <see cref="InvalidOperationException"/> if a non-nullable member would be null.
    /// </summary>
    public static TState Of<TState>()
    {
        if (typeof(TState).IsValueType)
            return default!;
        var constructors = typeof(TState).GetConstructors();
        if (constructors.FirstOrDefault(static one => one.GetParameters().Length == 0) is { } simple)
            return (TState)simple.Invoke([]);
        if (typeof(TState).IsAbstract || constructors is not [var constructor])
            throw new InvalidOperationException(
                $"Cannot create a default {typeof(TState).Name}. Pass the initial state in the aggregate's constructor: base(...).");

        var nullability = new NullabilityInfoContext();
        return (TState)constructor.Invoke(
            [.. constructor.GetParameters().Select(parameter => DefaultOf(parameter, nullability, typeof(TState)))]);
    }

    private static object? DefaultOf(ParameterInfo parameter, NullabilityInfoContext nullability, Type state)
    {
        if (parameter.HasDefaultValue && (parameter.DefaultValue is not null || !parameter.ParameterType.IsValueType))
            return parameter.DefaultValue;
        var type = parameter.ParameterType;

        // ImmutableArray is a value type, but its default value is unusable.
        var isImmutableArray = type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>);
        if (type.IsValueType && !isImmutableArray)
            return Nullable.GetUnderlyingType(type) is null ? Activator.CreateInstance(type) : null;
        return !isImmutableArray && nullability.Create(parameter).WriteState == NullabilityState.Nullable
            ? null
            : throw new InvalidOperationException(
                $"{parameter.Name} of {state.Name} has no default value. "
                + $"Pass the initial state in the aggregate's constructor: base(new {state.Name}(...)).");
    }
}
