namespace Akka.Smr.Runtime.Reflection;

/// <summary>Lists the classes from which a type derives.</summary>
internal static class TypeHierarchy
{
    /// <summary>Returns the type and its base classes.</summary>
    public static IEnumerable<Type> Of(Type type)
    {
        for (var level = type; level is not null; level = level.BaseType)
            yield return level;
    }
}
