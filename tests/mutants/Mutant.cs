namespace Akka.Smr.Mutants;

/// <summary>One deliberate defect in the core, the plugin, or a package that builds on the plugin.</summary>
/// <param name="Name">The mutant's name, unique in the list.</param>
/// <param name="Rule">The rule that it breaks.</param>
/// <param name="File">
/// The file, relative to the core's folder. For a mutant outside the core, it is relative to the project whose tests kill the mutant,
/// and may begin with <c>../</c> and the name of another project.
/// </param>
/// <param name="Text">The text to replace. It must occur exactly once.</param>
/// <param name="Replacement">The replacement text.</param>
/// <param name="Killers">The tests that are expected to kill the mutant; at least one.</param>
public sealed record Mutant(string Name, string Rule, string File, string Text, string Replacement, IReadOnlyList<Killer> Killers)
{
    /// <summary>The project of the Raft core.</summary>
    public const string CoreProject = "Akka.Smr.Raft";

    /// <summary>True if the mutant changes the core, and not a project that builds on it.</summary>
    public bool IsOfCore =>
        !File.StartsWith("../", StringComparison.Ordinal) && Killers.All(static killer => killer.Suite < Suite.Plugin);

    /// <summary>The project that contains the file.</summary>
    public string Project =>
        File.Split('/') is ["..", var other, ..] ? other
            : IsOfCore ? CoreProject
            : Killers.Any(static killer => killer.Suite == Suite.Plugin) ? "Akka.Smr" : $"Akka.Smr.{Killers[0].Suite}";

    /// <summary>The file's path, relative to the repository root.</summary>
    public string Path => $"src/{Project}/{File}";

    /// <summary>Counts the occurrences of the text in a source file. The mutant is valid only if there is exactly one.</summary>
    public int Occurrences(string source)
    {
        var count = 0;
        for (var at = source.IndexOf(Text, StringComparison.Ordinal); at >= 0; at = source.IndexOf(Text, at + 1, StringComparison.Ordinal))
            count++;
        return count;
    }

    /// <summary>The core's suites run for each of its mutants, and the others only where they are named.</summary>
    public bool IsTestedBy(Suite suite) => (suite < Suite.Plugin && IsOfCore) || Killers.Any(killer => killer.Suite == suite);

    /// <summary>Returns the tests of a suite that are expected to kill the mutant. Empty if the list names the whole suite.</summary>
    public IReadOnlyList<string> TestsIn(Suite suite) =>
        [.. Killers.Where(killer => killer.Suite == suite && killer.Test.Length > 0).Select(static killer => killer.Test)];

    /// <summary>Returns the mutated source.</summary>
    public string ApplyTo(string source) => Occurrences(source) == 1
        ? source.Replace(Text, Replacement, StringComparison.Ordinal)
        : throw new InvalidDataException($"The text of {Name} occurs {Occurrences(source)} times in {File}.");
}
