namespace Akka.Smr.Runtime.Reflection;

/// <summary>Searches the types that other types refer to. The caller decides which references count.</summary>
internal static class TypeSearch
{
    // Ends the search in a generic type that refers to ever larger constructions of itself.
    private const int MaxTypes = 1000;

    /// <summary>Returns the roots and the types that they lead to, each once, up to a limit.</summary>
    public static IEnumerable<Type> From(IEnumerable<Type> roots, Func<Type, IEnumerable<Type>> partsOf)
    {
        var (pending, seen) = (new Queue<Type>(roots), new HashSet<Type>());
        while (seen.Count <= MaxTypes && pending.TryDequeue(out var type))
        {
            if (!seen.Add(type))
                continue;
            yield return type;
            foreach (var part in partsOf(type))
                pending.Enqueue(part);
        }
    }

    /// <summary>Returns true if the roots lead to a wanted type, or to too many types to tell.</summary>
    public static bool MayReach(IEnumerable<Type> roots, Func<Type, IEnumerable<Type>> partsOf, Predicate<Type> isWanted) =>
        From(roots, partsOf).Where((type, index) => index == MaxTypes || isWanted(type)).Any();
}
