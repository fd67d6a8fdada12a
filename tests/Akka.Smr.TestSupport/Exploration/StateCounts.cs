using System.Globalization;
using Xunit;

namespace Akka.Smr.TestSupport.Exploration;

/// <summary>
/// Records the number of states of each slice, to detect a slice that silently explores less than before. <c>SMR_REWRITE=1</c> rewrites the
/// file.
/// </summary>
/// <param name="folder">The folder of <c>StateCounts.txt</c>, relative to the repository.</param>
public sealed class StateCounts(string folder)
{
    private static readonly Lock Writing = new();

    private readonly string _path = Repository.PathOf($"{folder}/StateCounts.txt");

    /// <summary>The slices that have a line.</summary>
    public IEnumerable<string> Names => Read().Keys;

    public void RequireAtLeast(string slice, int states)
    {
        if (Environment.GetEnvironmentVariable("SMR_REWRITE") == "1")
        {
            Rewrite(slice, states);
            return;
        }

        Assert.True(Read().TryGetValue(slice, out var least), $"{_path} has no line for {slice}.");
        Assert.True(states >= least, $"{slice} has {states} states; it had {least}.");
    }

    private void Rewrite(string slice, int states)
    {
        lock (Writing)
        {
            var known = File.Exists(_path) ? Read() : new(StringComparer.Ordinal);
            known[slice] = states;
            File.WriteAllLines(_path, known.Select(line => $"{line.Key} {line.Value.ToString(CultureInfo.InvariantCulture)}"));
        }
    }

    private SortedDictionary<string, int> Read()
    {
        var known = new SortedDictionary<string, int>(StringComparer.Ordinal);
        foreach (var line in File.ReadLines(_path))
        {
            var parts = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (parts.Length == 2)
                known.Add(parts[0], int.Parse(parts[1], CultureInfo.InvariantCulture));
        }

        return known;
    }
}
