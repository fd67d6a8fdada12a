using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Conventions.Tests.Docs;

/// <summary>Keeps the path to production short. Text that exceeds its limit belongs in the reference.</summary>
public sealed class ProductionPathTests
{
    private const int MaxWords = 15_000;
    private const int MaxWordsBeforeCode = 100;

    private static readonly string[] Pages =
    [
        "guides/existing-cluster.md",
        "guides/aggregates.md",
        "guides/retries.md",
        "guides/projections.md",
        "guides/testing.md",
        "operations/follow-cluster.md",
        "operations/monitoring.md",
        "guides/changing-your-application.md",
        "guides/rebuilding.md",
        "operations/production-checklist.md",
    ];

    /// <summary>The parts of the path that only some applications need. An anchor limits a part to that section.</summary>
    private static readonly string[] FurtherParts =
        ["guides/timers-and-effects.md", "guides/aggregate-recipes.md#saga", "guides/subscribers.md", "guides/erasure.md"];

    [Fact]
    public void Overview_lists_the_ten_pages_in_order()
    {
        var section = Read("index.md").Split("\n## Ten pages to production\n")[1].Split("\n## ")[0];
        Assert.Equal(Pages, Matches(section, @"^\d+\. \[[^\]]+\]\(([^)]+)\)"));
        Assert.Equal(FurtherParts, Matches(section, @"^- \[[^\]]+\]\(([^)]+)\)"));
    }

    [Fact]
    public void Navigation_lists_the_ten_pages_in_order()
    {
        var section = Read("toc.yml").Split("\n- name: To production\n")[1].Split("\n- ")[0];
        Assert.Equal(Pages, Matches(section, @"href: ([\w/.-]+)"));
    }

    [Fact]
    public void Pages_have_at_most_15000_words_including_their_code() =>
        Assert.InRange(Pages.Concat(FurtherParts).Sum(static part => CountWords(ReadPart(part))), 0, MaxWords);

    [Fact]
    public void Each_page_opens_with_a_whole_source_file_or_a_command() => Assert.All(Pages, static page =>
    {
        var parts = Read(page).Split("\n```");
        Assert.InRange(CountWords(parts[0]), 0, MaxWordsBeforeCode);
        Assert.Matches(@"^(csharp\nusing |sh\n)", parts[1]);
    });

    [Fact]
    public void Checklist_has_ten_rules() => Assert.Equal(10, Matches(Read(Pages[^1]), @"^(\d+)\. ").Count());

    private static IEnumerable<string> Matches(string text, string pattern) =>
        Regex.Matches(text, pattern, RegexOptions.Multiline).Select(static match => match.Groups[1].Value);

    private static int CountWords(string text) => text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Length;

    private static string ReadPart(string link) => link.Split('#') is [var page, var anchor]
        ? Read(page).Split("\n## ").Single(section => section.StartsWith($"{anchor}\n", StringComparison.OrdinalIgnoreCase))
        : Read(link);

    private static string Read(string page) => File.ReadAllText(Repository.PathOf($"docs/{page}")).ReplaceLineEndings("\n");
}
