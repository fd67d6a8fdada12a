using System.Collections.Concurrent;

namespace Akka.Smr.Values.Names;

/// <summary>
/// The types that a node has read by name. Unlike a binder, it loads nothing, so it can be asked about any text. It is thread-safe.
/// </summary>
internal sealed class ResolvedTypes
{
    // Hostile messages can construct any number of types.
    private const int MaxTypes = 4096;

    private readonly ConcurrentDictionary<string, Type> _byName = new(StringComparer.Ordinal);

    /// <summary>Records a type under its stored name, without its assembly.</summary>
    public void Add(string name, Type type)
    {
        if (!_byName.ContainsKey(name) && _byName.Count < MaxTypes)
            _byName.TryAdd(name, type);
    }

    /// <summary>Returns the type that a text names, with or without an assembly; null if no such type was read.</summary>
    public Type? Find(string text) =>
        _byName.GetValueOrDefault(text.IndexOf(',', text.LastIndexOf(']') + 1) is >= 0 and var comma ? text[..comma] : text);
}
