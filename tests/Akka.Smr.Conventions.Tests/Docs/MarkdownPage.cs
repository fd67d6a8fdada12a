using System.Text.RegularExpressions;

namespace Akka.Smr.Conventions.Tests.Docs;

/// <summary>Extracts the links, heading anchors and code blocks of a Markdown file.</summary>
internal sealed partial class MarkdownPage(string text)
{
    /// <summary>The contents of the fenced C# blocks.</summary>
    public IEnumerable<string> CSharpBlocks => Fence().Matches(text)
        .Where(block => block.Groups["language"].Value == "csharp")
        .Select(block => block.Groups["code"].Value);

    /// <summary>The targets of links and images that have no URL scheme. Text in code is ignored.</summary>
    public IEnumerable<string> RelativeLinks => Link().Matches(CodeSpan().Replace(Prose, ""))
        .Select(link => link.Groups["target"].Value)
        .Where(target => !Scheme().IsMatch(target));

    private string Prose => Fence().Replace(text, "");

    /// <summary>Reads a page by its path relative to the repository root.</summary>
    public static MarkdownPage Read(string path) => new(File.ReadAllText(Repository.PathOf(path)));

    /// <summary>The anchors of the headings, as GitHub generates them. A repeated heading gets the suffix -1, -2 and so on.</summary>
    public List<string> Anchors()
    {
        var anchors = new List<string>();
        foreach (var title in Heading().Matches(Prose).Select(heading => heading.Groups["title"].Value))
        {
            var slug = Punctuation().Replace(Link().Replace(title, "").Trim(), "").Replace(' ', '-').ToLowerInvariant();
            var anchor = slug;
            for (var repeat = 1; anchors.Contains(anchor); repeat++)
                anchor = $"{slug}-{repeat}";
            anchors.Add(anchor);
        }

        return anchors;
    }

    [GeneratedRegex(@"^ *```(?<language>\w*)\r?\n(?<code>.*?)^ *```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Fence();

    [GeneratedRegex(@"`[^`\n]*`")]
    private static partial Regex CodeSpan();

    [GeneratedRegex(@"\]\((?<target>[^)\s]+)[^)]*\)|^\[[^\]\n]+\]: +(?<target>\S+)", RegexOptions.Multiline)]
    private static partial Regex Link();

    [GeneratedRegex("^[a-z][a-z0-9+.-]*:")]
    private static partial Regex Scheme();

    [GeneratedRegex("^#{1,6} (?<title>.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();
}
