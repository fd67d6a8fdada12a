using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Akka.Smr.Mutants;
using Xunit;

namespace Akka.Smr.Conventions.Tests.Mutants;

/// <summary>
/// Checks that the list of mutants matches the sources. Checking that each mutant is killed takes minutes: <c>dotnet run --project
/// tests/mutants</c>.
/// </summary>
public sealed partial class MutantListTests
{
    private const int MinMutants = 40;

    public static TheoryData<string> Names => new(All.Select(mutant => mutant.Name));

    private static IReadOnlyList<Mutant> All { get; } = MutantList.Read(
        File.ReadLines(Path.Combine(Repository.Root, "tests", "mutants", MutantList.FileName)));

    [Theory]
    [MemberData(nameof(Names))]
    public void The_text_of_a_mutant_occurs_exactly_once_and_in_a_body(string name)
    {
        var mutant = All.Single(mutant => mutant.Name == name);
        var source = File.ReadAllText(Path.Combine(Repository.Root, mutant.Path));

        Assert.Equal(1, mutant.Occurrences(source));
        Assert.NotEqual(source, mutant.ApplyTo(source));
        Assert.Contains(name, MutantSwitch.Insert(source, [mutant]), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_named_killer_matches_a_test_or_a_transcript()
    {
        var names = new ConcurrentDictionary<string, List<string>>(StringComparer.Ordinal);
        var stale =
            from mutant in All
            from killer in mutant.Killers
            where killer.Suite != Suite.Product
            let tests = names.GetOrAdd(SuiteProjects.Of(killer.Suite, mutant), TestNames)
            where !tests.Any(name => name.Contains(killer.Test, StringComparison.Ordinal))
            select $"{mutant.Name}: {killer.Suite} {killer.Test}";

        Assert.Empty(stale);
    }

    [Fact]
    public void There_are_enough_mutants() => Assert.InRange(All.Count, MinMutants, int.MaxValue);

    [Fact]
    public void Every_mutant_is_listed_in_the_kill_table()
    {
        var table = File.ReadAllText(Path.Combine(Repository.Root, "tests", "mutants", KillTable.FileName));
        Assert.All(All, mutant => Assert.Contains($"| {mutant.Name} |", table, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("a text", 0)]
    [InlineData("a line of text", 1)]
    [InlineData("line line", 2)]
    public void Mutant_with_missing_or_ambiguous_text_cannot_be_applied(string source, int occurrences)
    {
        var mutant = new Mutant("name", "rule", "file", "line", "other", []);

        Assert.Equal(occurrences, mutant.Occurrences(source));
        if (occurrences != 1)
            Assert.Throws<InvalidDataException>(() => mutant.ApplyTo(source));
    }

    [Theory]
    [InlineData("[one]\nrule: r\nfile: f\ntext: t\nwith: w")]
    [InlineData("[one]\nrule: r\nfile: f\ntext: t\nkiller: rules")]
    [InlineData("[one]\nrule: r\nfile: f\ntext: t\ntext: u\nwith: w\nkiller: rules")]
    [InlineData("[one]\nrule: r\nfile: f\ntext: t\nwith: w\nkiller: nobody")]
    [InlineData("rule: r")]
    public void Incomplete_or_malformed_mutant_list_is_rejected(string text) =>
        Assert.Throws<InvalidDataException>(() => MutantList.Read(text.Split('\n')));

    /// <summary>Reads <c>Class.Method</c> of a project's public methods from its sources, and the names of its transcripts.</summary>
    private static List<string> TestNames(string project)
    {
        var folder = Path.Combine(Repository.Root, "tests", project);
        var names = Directory.EnumerateFiles(Path.Combine(Repository.Root, "tests", "Akka.Smr.Raft.Tests", "Scenarios"), "*.txt")
            .Where(file => file.StartsWith(folder, StringComparison.Ordinal))
            .Select(file => Path.GetFileNameWithoutExtension(file)).ToList();
        foreach (var file in Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories))
        {
            var type = "";
            foreach (Match declaration in Declaration().Matches(File.ReadAllText(file)))
            {
                if (declaration.Groups["type"].Success)
                    type = declaration.Groups["type"].Value;
                else
                    names.Add($"{type}.{declaration.Groups["method"].Value}");
            }
        }

        return names;
    }

    [GeneratedRegex(
        @"^public [a-z ]*class (?<type>\w+)|^    (?:public|internal) (?:async )?(?:void|Task) (?<method>\w+)\(", RegexOptions.Multiline)]
    private static partial Regex Declaration();
}
