using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Tables;

/// <summary>A set of keys that is sorted only as ranges of it are read. Reading changes it, so only one thread may use it.</summary>
internal sealed class OrderedKeys
{
    private const int MinSortedPerRead = 256;

    private readonly SortedSet<byte[]> _sorted = new(BytesComparer.Instance);
    private readonly List<byte[]> _unsorted = [];

    /// <summary>Adds a key that the set does not have.</summary>
    public void Add(byte[] key) => _unsorted.Add(key);

    /// <summary>Removes the keys of a range, and returns them.</summary>
    public List<byte[]> Remove(KeyRange range)
    {
        var keys = Within(range, descending: false).ToList();
        foreach (var key in keys)
            _sorted.Remove(key);
        return keys;
    }

    public void Clear()
    {
        _sorted.Clear();
        _unsorted.Clear();
    }

    /// <summary>Returns the keys of a range. The result is valid until the next call.</summary>
    public IEnumerable<byte[]> Within(KeyRange range, bool descending)
    {
        if (range.IsEmpty)
            return [];
        Sort(range);
        var view = _sorted.GetViewBetween(range.From, range.To);
        return (descending ? view.Reverse() : view).Where(key => KeyRange.Compare(key, range.To) < 0);
    }

    /// <summary>
    /// Sorts the keys of a range, and an eighth of the others. Sorting all would stall the first read of a large set, and sorting no others
    /// would make repeated reads quadratic.
    /// </summary>
    private void Sort(KeyRange range)
    {
        var (kept, maxKept) = (0, _unsorted.Count - Math.Max(MinSortedPerRead, _unsorted.Count / 8));
        for (var i = 0; i < _unsorted.Count; i++)
        {
            var key = _unsorted[i];
            if (kept < maxKept && (KeyRange.Compare(key, range.From) < 0 || KeyRange.Compare(key, range.To) >= 0))
                _unsorted[kept++] = key;
            else
                _sorted.Add(key);
        }

        _unsorted.RemoveRange(kept, _unsorted.Count - kept);
    }
}
