using System.Text;

namespace Akka.Smr.Model.HoconFiles;

/// <summary>A user's HOCON text, with what has been found in it and the replacements that prepare it for Akka.NET's parser.</summary>
/// <remarks>Messages give the line but quote no value, because it may be a password.</remarks>
internal sealed class HoconText(string text)
{
    private readonly List<(int Start, int End, string Text)> _replacements = [];
    private readonly List<HoconSetting> _settings = [];
    private readonly List<int> _lineStarts = [0, .. Enumerable.Range(1, text.Length).Where(next => text[next - 1] == '\n')];

    public string Text => text;

    /// <summary>All settings, sections and list elements, in the order of their starts.</summary>
    public IReadOnlyList<HoconSetting> Settings => _settings;

    /// <summary>The same settings by their paths. Those that turn out to have no value are removed from it.</summary>
    public PathIndex<HoconSetting> ByPath { get; } = new();

    /// <summary>The strings among the values. One of them may be the path of a section, as that of a dispatcher is.</summary>
    public List<string> Strings { get; } = [];

    public List<string> Warnings { get; } = [];

    public void Add(HoconSetting setting)
    {
        if (setting.Path.Length > HoconLimits.Depth)
            throw Error(setting.Start, $"keys and lists are nested deeper than the limit of {HoconLimits.Depth}. Use shorter paths.");
        _settings.Add(setting);
        ByPath.Add(setting.Path, setting);
    }

    public int LineOf(int position) => _lineStarts.BinarySearch(position) is var found && found >= 0 ? found + 1 : ~found;

    public int ColumnOf(int position) => position - _lineStarts[LineOf(position) - 1];

    /// <summary>Returns the column at which the text of a position's line starts.</summary>
    public int IndentOf(int position) => text.AsSpan(position - ColumnOf(position)).IndexOfAnyExcept(' ', '\t');

    public FormatException Error(int position, string problem) => new(Describe(position, problem));

    public void Warn(int position, string problem) => Warnings.Add(Describe(position, problem));

    /// <summary>Replaces a range, together with any replacement inside it.</summary>
    public void Replace(int start, int end, string replacement) => _replacements.Add((start, end, replacement));

    public string WithReplacements()
    {
        var (result, copied) = (new StringBuilder(), 0);
        foreach (var (start, end, replacement) in _replacements.OrderBy(static one => one.Start).ThenByDescending(static one => one.End))
        {
            if (start < copied)
                continue;
            result.Append(text, copied, start - copied).Append(replacement);
            copied = end;
        }

        return result.Append(text, copied, text.Length - copied).ToString();
    }

    private string Describe(int position, string problem) => $"Line {LineOf(position)} of the HOCON text: {problem}";
}
