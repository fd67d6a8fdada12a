using System.Text;
using System.Text.RegularExpressions;

namespace Akka.Smr.Site.Tests;

/// <summary>Renders the packages' <c>reference.conf</c> files as one page. A comment describes the keys up to the next blank line.</summary>
internal sealed partial class SettingsPage
{
    public const string Path = "docs/reference/settings.md";

    private const string Opening = """
        # All settings

        <!-- Generated from the packages' reference.conf files. Edit those, and see "What else a change must update" in contributing.md. -->

        Each entry shows a key with its default. [Configuration](configuration.md) has the few that most applications change, and the formats
        of values.

        """;

    private readonly StringBuilder _page = new();
    private readonly List<string> _sections = [];
    private readonly List<string> _comment = [];
    private readonly List<string> _entries = [];
    private string? _heading;

    /// <summary>The files, the plugin's first.</summary>
    public static IEnumerable<string> Sources => Directory.EnumerateDirectories(Repository.PathOf("src"))
        .OrderBy(static folder => !System.IO.Path.GetFileName(folder).StartsWith("Akka.Smr", StringComparison.Ordinal))
        .ThenBy(static folder => folder, StringComparer.Ordinal)
        .Select(static folder => System.IO.Path.Combine(folder, "reference.conf"))
        .Where(File.Exists);

    private string Section => string.Join('.', _sections);

    public static string Render() => Opening.ReplaceLineEndings("\n") + string.Concat(Sources.Select(static file =>
        $"\n## {System.IO.Path.GetFileName(System.IO.Path.GetDirectoryName(file))}\n{Render(File.ReadLines(file))}"));

    public static string Render(IEnumerable<string> lines)
    {
        var page = new SettingsPage();
        foreach (var line in lines)
            page.Read(line.Trim());
        page.Flush();
        return page._page.ToString();
    }

    private void Read(string line)
    {
        if (line.StartsWith('#'))
        {
            if (_entries.Count > 0)
                Flush();
            _comment.Add(line[Math.Min(2, line.Length)..]);
        }
        else if (line.EndsWith('{'))
        {
            if (_entries.Count > 0)
                Flush();
            _sections.Add(line.TrimEnd('{', '=', ' '));
            Flush();
        }
        else if (line is "" or "}")
        {
            Flush();
            if (line == "}")
                _sections.RemoveAt(_sections.Count - 1);
        }
        else
        {
            _entries.Add(line);
        }
    }

    /// <summary>Writes the pending keys with their comment. The registration of serializers and mailboxes is no setting for users.</summary>
    private void Flush()
    {
        var isEmpty = _entries.Count == 0 && _comment.Count == 0;
        if (!isEmpty && !$"{Section}.".StartsWith("akka.actor.", StringComparison.Ordinal))
        {
            if (_sections.Count > 0 && _heading != Section)
                _page.Append("\n### ").Append(Section).Append('\n');
            _heading = Section;
            if (_entries.Count > 0)
                _page.Append("\n- ").AppendJoin(", ", _entries.Select(static entry => $"**`{entry}`**")).Append('\n');
            WriteComment(_entries.Count > 0 ? "  " : "");
        }

        _entries.Clear();
        _comment.Clear();
    }

    /// <summary>A paragraph that is indented in the comment is an example.</summary>
    private void WriteComment(string indent)
    {
        foreach (var paragraph in string.Join('\n', _comment).Split("\n\n", StringSplitOptions.RemoveEmptyEntries))
        {
            var text = paragraph.StartsWith(' ') ? $"```\n{paragraph}\n```" : Markup().Replace(paragraph, @"\$0");
            _page.Append('\n').Append(indent).Append(text.Replace("\n", $"\n{indent}", StringComparison.Ordinal)).Append('\n');
        }
    }

    // DocFX reads a word after @ as a cross-reference, and text between two $ as a formula.
    [GeneratedRegex(@"[\\`*_<\[@$~]")]
    private static partial Regex Markup();
}
