using System.Globalization;
using Akka.Persistence.Log.FileSystem;

namespace Akka.Persistence.Log.Snapshots;

/// <summary>
/// Finds the sequence numbers of the snapshot files in a folder. It remembers those of large folders, so that one lookup does not cost as
/// much as all files. The folders' only writer must report each change, and must call <see cref="Forget"/> if a result is unknown.
/// </summary>
internal sealed class SnapshotListings(IDisk disk)
{
    /// <summary>The end of a snapshot file's name, after its sequence number.</summary>
    public const string Extension = ".snapshot";

    // An application may have millions of persistence ids with a few snapshots each.
    private const int MinRemembered = 32;

    private readonly Dictionary<string, SortedSet<long>> _large = new(StringComparer.Ordinal);

    /// <summary>Returns the matching numbers in descending order. The result is valid until the next change.</summary>
    public IEnumerable<long> Descending(string folder, SnapshotSelectionCriteria criteria) =>
        criteria.MinSequenceNr > criteria.MaxSequenceNr
            ? []
            : NumbersIn(folder).GetViewBetween(criteria.MinSequenceNr, criteria.MaxSequenceNr).Reverse();

    /// <summary>Returns the highest positive number up to one; null if there is none. Unlike an enumeration, it counts nothing.</summary>
    public long? Highest(string folder, long upTo) => NumbersIn(folder).GetViewBetween(0, upTo).Max is > 0 and var number ? number : null;

    /// <summary>Lists a folder on the disk, whatever is remembered.</summary>
    public IEnumerable<long> Read(string folder)
    {
        foreach (var name in disk.Files(folder))
        {
            if (name.EndsWith(Extension, StringComparison.Ordinal)
                && long.TryParse(name[..^Extension.Length], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
                yield return number;
        }
    }

    /// <summary>Returns true if a folder has any file, whether or not that is a snapshot.</summary>
    public bool HasFiles(string folder) => _large.ContainsKey(folder) || disk.Files(folder).Count > 0;

    public void OnSaved(string folder, long number) => _large.GetValueOrDefault(folder)?.Add(number);

    public void OnDeleted(string folder, long number)
    {
        if (_large.TryGetValue(folder, out var numbers) && numbers.Remove(number) && numbers.Count < MinRemembered)
            _large.Remove(folder);
    }

    public void Forget() => _large.Clear();

    private SortedSet<long> NumbersIn(string folder)
    {
        if (!_large.TryGetValue(folder, out var numbers) && (numbers = [.. Read(folder)]).Count >= MinRemembered)
            _large.Add(folder, numbers);
        return numbers;
    }
}
