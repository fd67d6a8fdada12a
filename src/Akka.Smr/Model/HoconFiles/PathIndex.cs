namespace Akka.Smr.Model.HoconFiles;

/// <summary>Finds items by their paths, at a cost that does not grow with the number of unrelated items.</summary>
internal sealed class PathIndex<T>
{
    private Dictionary<string, PathIndex<T>>? _children;
    private List<T>? _items;

    public void Add(string[] path, T item)
    {
        var node = this;
        foreach (var key in path)
        {
            var children = node._children ??= new(StringComparer.Ordinal);
            node = children.GetValueOrDefault(key) ?? (children[key] = new());
        }

        (node._items ??= []).Add(item);
    }

    public void Remove(string[] path, T item) => Find(path)?._items?.Remove(item);

    public IEnumerable<T> AtOrBelow(string[] path) => Find(path)?.All() ?? [];

    public IEnumerable<T> AtOrAbove(string[] path) => Along(path).SelectMany(static node => node._items ?? []);

    private IEnumerable<T> All() => (_items ?? []).Concat(_children?.Values.SelectMany(static child => child.All()) ?? []);

    private PathIndex<T>? Find(string[] path) => Along(path).ElementAtOrDefault(path.Length - 1);

    // The nodes of the path's prefixes, as far as they exist.
    private IEnumerable<PathIndex<T>> Along(string[] path)
    {
        var node = this;
        for (var i = 0; i < path.Length && node._children?.GetValueOrDefault(path[i]) is { } child; i++)
            yield return node = child;
    }
}
