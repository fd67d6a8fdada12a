using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Conventions.Tests.Docs;

/// <summary>Checks the links in all Markdown files of the repository.</summary>
public sealed partial class LinkTests
{
    private const string IndexPage = "docs/index.md";
    private const string EarlierDataPage = "docs/reference/earlier-data.md";

    private static readonly string[] Pages = [.. FindPages(Repository.Root).Select(RelativeToRoot)];

    private static readonly string[] PackageReadmes = [.. Pages.Where(IsPackageReadme)];

    [Fact]
    public void Every_relative_link_and_anchor_resolves()
    {
        Assert.Contains(IndexPage, Pages);
        AssertNone(
            "Broken links",
            Pages.SelectMany(page => LinksOf(page).Where(link => !Resolves(page, link)).Select(link => $"{page}: {link}")));
    }

    [Fact]
    public void Index_links_to_every_page_of_the_manual()
    {
        var linked = LinksOf(IndexPage).Select(link => TargetOf(IndexPage, link)).Append(IndexPage).Append(EarlierDataPage);
        AssertNone($"Not linked from {IndexPage}", Pages.Where(page => page.StartsWith("docs/", StringComparison.Ordinal)).Except(linked));
    }

    [Fact]
    public void Navigation_of_the_site_lists_every_page_of_the_manual()
    {
        string[] sections = ["docs/", "docs/internals/"];
        AssertNone("Not in a toc.yml", Pages.Where(page => sections.LastOrDefault(page.StartsWith) is { } section
            && !File.ReadAllText(Repository.PathOf($"{section}toc.yml"))
                .Contains($"href: {page[section.Length..]}", StringComparison.Ordinal)));
    }

    [Fact]
    public void Only_the_upgrade_guide_and_the_changelog_link_to_the_page_on_earlier_data()
    {
        var linking = Pages.Except([EarlierDataPage, "CHANGELOG.md"])
            .Where(page => LinksOf(page).Any(link => TargetOf(page, link) == EarlierDataPage));
        Assert.Equal(["docs/operations/upgrading.md"], linking);
    }

    [Fact]
    public void Package_readmes_have_no_relative_links()
    {
        Assert.Contains("src/Akka.Smr/README.md", PackageReadmes);
        AssertNone(
            "Relative links, which do not work on a NuGet feed",
            PackageReadmes.SelectMany(page => LinksOf(page).Select(link => $"{page}: {link}")));
    }

    [Fact]
    public void Manual_pages_named_in_package_readmes_exist()
    {
        var named = PackageReadmes
            .SelectMany(page => ManualPage().Matches(File.ReadAllText(Path.Combine(Repository.Root, page))))
            .Select(match => match.Value)
            .ToList();
        Assert.NotEmpty(named);
        AssertNone("Missing pages", named.Except(Pages));
    }

    /// <summary>The tests of each package compare the guide with compiled code. This extends that check to the package's README.</summary>
    [Theory]
    [InlineData("Akka.Smr.Aggregates", "aggregates.md")]
    [InlineData("Akka.Smr.Aggregates.Migration", "migration.md")]
    [InlineData("Akka.Smr.Coordination", "coordination/locks.md")]
    [InlineData("Akka.Smr.Events", "events.md")]
    [InlineData("Akka.Smr.Hosting", "hosting.md")]
    [InlineData("Akka.Smr.TestKit", "test-tools.md")]
    public void Example_in_a_package_readme_is_taken_from_its_guide(string package, string guide)
    {
        var example = Assert.Single(MarkdownPage.Read($"src/{package}/README.md").CSharpBlocks);
        Assert.Contains(MarkdownPage.Read($"docs/guides/{guide}").CSharpBlocks, block => block.Contains(example, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("../README.md", true)]
    [InlineData("../README.md#limits", true)]
    [InlineData("#concepts", true)]
    [InlineData("../src", true)]
    [InlineData("missing.md", false)]
    [InlineData("../README.md#missing", false)]
    [InlineData("#missing", false)]
    [InlineData("../..", false)]
    public void Link_resolves_only_to_an_existing_target_in_the_repository(string link, bool resolves) =>
        Assert.Equal(resolves, Resolves(IndexPage, link));

    [Fact]
    public void Parser_ignores_code_and_absolute_links()
    {
        var page = new MarkdownPage("""
            # Use `Akka.Smr`, today?
            [`a`](a.md#x) ![b](b.png "Title") [c](https://example.org) `d[0](e)`
            ```sh
            # A comment
            f[0](g)
            ```
            ## Limits
            ## Limits
            [h]: h.md
            """);

        Assert.Equal(["a.md#x", "b.png", "h.md"], page.RelativeLinks);
        Assert.Equal(["use-akkasmr-today", "limits", "limits-1"], page.Anchors());
    }

    private static bool IsPackageReadme(string page) => page.Split('/') is ["src", var project, "README.md"]
        && !File.ReadAllText(Path.Combine(Repository.Root, "src", project, $"{project}.csproj"))
            .Contains("<IsPackable>false</IsPackable>", StringComparison.Ordinal);

    private static bool Resolves(string page, string link)
    {
        var target = TargetOf(page, link);
        if (target.StartsWith("..", StringComparison.Ordinal) || !Path.Exists(Path.Combine(Repository.Root, target)))
            return false;
        return link.Split('#', 2) is not [_, var anchor]
            || !target.EndsWith(".md", StringComparison.Ordinal)
            || MarkdownPage.Read(target).Anchors().Contains(anchor);
    }

    private static string TargetOf(string page, string link)
    {
        var path = Uri.UnescapeDataString(link.Split('#')[0]);
        return path.Length == 0 ? page : RelativeToRoot(Path.Combine(Repository.Root, Path.GetDirectoryName(page)!, path));
    }

    private static IEnumerable<string> LinksOf(string page) => MarkdownPage.Read(page).RelativeLinks;

    private static string RelativeToRoot(string path) => Path.GetRelativePath(Repository.Root, path).Replace('\\', '/');

    private static IEnumerable<string> FindPages(string folder) => Directory.EnumerateDirectories(folder)
        .Where(child => Path.GetFileName(child) is not ("bin" or "obj" or "artifacts" or "TestResults" or "node_modules" or ".git"))
        .SelectMany(FindPages)
        .Concat(Directory.EnumerateFiles(folder, "*.md"));

    private static void AssertNone(string problem, IEnumerable<string> findings)
    {
        var list = string.Join('\n', findings);
        Assert.True(list.Length == 0, $"{problem}:\n{list}");
    }

    [GeneratedRegex(@"docs/[\w/-]+\.md")]
    private static partial Regex ManualPage();
}
