using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>The table in docs/internals/raft.md agrees with the section tags in the core's source.</summary>
public sealed partial class ReadmeRules
{
    [Fact]
    public void Every_file_linked_in_the_readme_mentions_its_thesis_section()
    {
        var rows = Row().Matches(Page());

        Assert.True(rows.Count > 30);
        Assert.All(rows, row =>
        {
            var text = File.ReadAllText(Path.Combine(PageFolder(), row.Groups["file"].Value));
            Assert.Matches($@"{Regex.Escape(row.Groups["section"].Value)}(?![\d.]*\d)", text);
        });
    }

    [Fact]
    public void Every_thesis_section_mentioned_in_a_file_is_listed_in_the_readme()
    {
        var sections = Row().Matches(Page()).Select(row => row.Groups["section"].Value).ToHashSet();

        foreach (var file in Sources())
        {
            foreach (var tag in Tag().Matches(File.ReadAllText(file)).Select(match => match.Value))
                Assert.True(sections.Contains(tag), $"{file} names {tag}, which docs/internals/raft.md does not list.");
        }
    }

    [Fact]
    public void No_file_is_longer_than_400_lines()
    {
        Assert.All(Sources(), file => Assert.True(File.ReadLines(file).Count() <= 400, file));
    }

    [GeneratedRegex(@"^\| .+ \| (?<section>§[\d.]+) \| \[.+\]\((?<file>.+)\) \|$", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex(@"§\d+(\.\d+)*")]
    private static partial Regex Tag();

    private static IEnumerable<string> Sources() =>
        Directory.EnumerateFiles(Core(), "*.cs", SearchOption.AllDirectories)
            .Where(file => !file.Contains($"{Path.DirectorySeparatorChar}obj{Path.DirectorySeparatorChar}", StringComparison.Ordinal));

    private static string Page() => File.ReadAllText(Path.Combine(PageFolder(), "raft.md"));

    private static string PageFolder() => Path.GetFullPath(Path.Combine(Core(), "..", "..", "docs", "internals"));

    private static string Core([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "..", "..", "..", "src", "Akka.Smr.Raft"));
}
