namespace Akka.Smr.Mutants;

/// <summary>One breakage of the core, of the plugin around it, or of what is built upon that.</summary>
/// <param name="Name">Its name, unique in the list.</param>
/// <param name="Rule">The rule that it breaks.</param>
/// <param name="File">The file, below the core's folder, or below that of the project whose own tests alone can notice.</param>
/// <param name="Text">What is replaced; it occurs exactly once.</param>
/// <param name="Replacement">What stands there instead.</param>
/// <param name="Killers">Who is expected to notice, at least one.</param>
public sealed record Mutant(string Name, string Rule, string File, string Text, string Replacement, IReadOnlyList<Killer> Killers)
{
    /// <summary>Whether it is one of the core, and not of what is built upon it.</summary>
    public bool IsOfCore => Killers.All(static killer => killer.Suite < Suite.Plugin);

    /// <summary>The project that has the file.</summary>
    public string Project => IsOfCore ? "Akka.Smr.Raft" : Killers.Any(static killer => killer.Suite == Suite.Plugin) ? "Akka.Smr" : $"Akka.Smr.{Killers[0].Suite}";

    /// <summary>The file, from the root of the repository.</summary>
    public string Path => $"src/{Project}/{File}";

    /// <summary>How often the text occurs in a source. Anything but once makes the mutant worthless.</summary>
    public int Occurrences(string source)
    {
        var count = 0;
        for (var at = source.IndexOf(Text, StringComparison.Ordinal); at >= 0; at = source.IndexOf(Text, at + 1, StringComparison.Ordinal))
            count++;
        return count;
    }

    /// <summary>The tests of a suite that are expected to notice; none when the whole suite is.</summary>
    public IReadOnlyList<string> TestsIn(Suite suite) =>
        [.. Killers.Where(killer => killer.Suite == suite && killer.Test.Length > 0).Select(static killer => killer.Test)];

    /// <summary>The broken source.</summary>
    public string ApplyTo(string source) => Occurrences(source) == 1
        ? source.Replace(Text, Replacement, StringComparison.Ordinal)
        : throw new InvalidDataException($"The text of {Name} occurs {Occurrences(source)} times in {File}.");
}
