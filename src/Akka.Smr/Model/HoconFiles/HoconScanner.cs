using System.Text.RegularExpressions;

namespace Akka.Smr.Model.HoconFiles;

/// <summary>
/// Follows the grammar of Akka.NET's parser through a text, and records its settings. That parser skips what it does not expect, which
/// drops or misplaces settings, and it never returns from a malformed list. The scanner throws at those places.
/// </summary>
internal sealed partial class HoconScanner(HoconText text)
{
    private const string Reserved = "$\"{}[]:=,#`^?!@*&\\";
    private const string TripleQuote = "\"\"\"";

    private const string RunTogether =
        "a value runs into the next setting, or contains = or : outside quotes. Put a URL or a time in double quotes, separate the " +
        "settings of one line with commas, and write an empty value as \"\".";

    private readonly string _text = text.Text;
    private readonly BraceCheck _braces = new(text);
    private int _at;

    // The start of the first quoted string that extends over other settings. It is the likely cause of any later error.
    private int? _runawayQuote;

    private bool IsAtEnd => _at == _text.Length;

    private char Next => IsAtEnd ? '\n' : _text[_at];

    private bool IsAtUnquoted => !char.IsWhiteSpace(Next) && !Reserved.Contains(Next, StringComparison.Ordinal) && !IsAt("//");

    private bool SettingsFollow => !NoSettings().IsMatch(_text, _at);

    /// <summary>Reads the whole text, which must end with a line break.</summary>
    public void Scan()
    {
        var outerBrace = ReadSettings([]);
        if (!IsAtEnd && (outerBrace is null || SettingsFollow))
            _braces.Extra(_at, SettingsFollow);
        else if (IsAtEnd && outerBrace is { } open)
            _braces.Missing(open);
    }

    // Reads up to a closing brace or the end. Returns the position of an opening brace without a key, as at the start of JSON.
    private int? ReadSettings(string[] section)
    {
        int? outerBrace = null;
        for (SkipBlanks(); !IsAtEnd && Next != '}'; SkipBlanks())
        {
            if (Next == ',')
                text.Replace(_at, ++_at, "\n");
            else if (Next == '{' && section.Length == 0)
                outerBrace = _at++;
            else if (Next is '{' or ']')
                text.Warn(_at, $"this {_text[_at++]} has no effect. Remove it.");
            else
                ReadSetting(section);
        }

        return outerBrace;
    }

    private void ReadSetting(string[] section)
    {
        var start = _at;
        var key = ReadKey();
        if (Next is not ('=' or ':' or '{'))
        {
            if (key[0].Split(' ', '(')[0] == "include")
                throw Error(start, "the text cannot include other files. Copy their settings into it.");
            if (section.Length + key.Count > 1 || SettingsFollow)
                throw Error(start, "a key has no value. Add = and the value, or remove the text. A comment starts with #.");
            text.Warn(start, "the text from here on has no settings, and is ignored. Remove it.");
            text.Replace(start, _at = _text.Length, "");
            return;
        }

        if (Next == '=' && _text[_at - 1] == '+')
            throw Error(start, "+= is not supported. Write the whole list after =.");
        _braces.Key(start, key[0]);
        var setting = new HoconSetting([.. section, .. key], start);
        text.Add(setting);
        if (Next == '{')
        {
            ReadSection(setting);
            return;
        }

        _at++;
        SkipBlanks();
        ReadValue(setting);
        if (Next is '=' or ':')
            throw Error(start, RunTogether);
        if (Next == ',')
            _at++;
        setting.End = _at;
    }

    private List<string> ReadKey()
    {
        List<string> key = [];
        do
        {
            for (; Next == '.'; SkipBlanks())
                _at++;
            var start = _at;
            while (Next is ' ' or '\t' || (IsAtUnquoted && Next != '.'))
                _at++;
            key.Add(_at > start ? _text[start.._at].Trim() : Next == '"' ? ReadQuoted() : throw Unexpected());
            if (key[^1].Contains('\0', StringComparison.Ordinal) && SettingsFollow)
                throw Error(start, "a key contains a null character, as a file in UTF-16 does. Save the file as UTF-8.");
            SkipBlanks();
        }
        while (Next == '.');
        return key;
    }

    private void ReadSection(HoconSetting setting)
    {
        _at++;
        setting.IsSection = true;
        _braces.Open(setting.Start);
        ReadSettings(setting.Path);
        if (IsAtEnd)
            _braces.Missing(setting.Start);
        else
            _braces.Close(_at++);
    }

    private void ReadValue(HoconSetting setting)
    {
        for (; Next is '{' or '[' or '"' || IsAt("${") || IsAtUnquoted; setting.Parts++)
        {
            setting.HasString |= Next is not ('{' or '[' or '$');
            if (Next == '{')
                ReadSection(setting);
            else if (Next == '[')
                ReadList(setting);
            else if (Next == '$')
                setting.Substitutions.Add(ReadSubstitution());
            else
                ReadString(setting);
            if (setting.HasString && setting.IsSection)
                throw Error(setting.Start, RunTogether);
            while (Next is ' ' or '\t')
                _at++;
        }
    }

    // Akka.NET's parser makes an element of a blank after the bracket, and of a comma at the start of a line. Both are replaced.
    private void ReadList(HoconSetting list)
    {
        var bracket = _at++;
        SkipSeparators("");
        while (!IsAtEnd && Next != ']')
        {
            var element = new HoconSetting([.. list.Path, $"[{_at}]"], _at);
            text.Add(element);
            ReadValue(element);
            if (element.Parts == 0)
            {
                throw Error(bracket, $"the list is not closed before the {Next} in line {text.LineOf(_at)}. Add the missing ], or put " +
                    "the element in double quotes.");
            }

            SkipSeparators("\n");
            element.End = _at;
        }

        if (IsAtEnd)
            text.Warn(bracket, "the list is not closed, so it extends to the end of the text. Add the missing ].");
        else
            _at++;
    }

    private HoconSetting.Substitution ReadSubstitution()
    {
        if (SubstitutionSyntax().Match(_text, _at) is not { Success: true } match)
            throw Error(_at, "a substitution must be ${NAME} or ${?NAME}. For a default, set the key before the line with ${?NAME}.");
        return new(match.Groups[2].Value, match.Groups[1].Success, _at, _at += match.Length);
    }

    private void ReadString(HoconSetting setting)
    {
        var start = _at;
        if (IsAt(TripleQuote))
        {
            var end = _text.IndexOf(TripleQuote, _at + TripleQuote.Length, StringComparison.Ordinal);
            _at = end >= 0 ? end + TripleQuote.Length : throw Error(start, $"the string is not closed. Add the missing {TripleQuote}.");
        }
        else if (Next == '"')
        {
            text.Strings.Add(ReadQuoted());
            if (SubstitutionSyntax().Match(text.Strings[^1]) is { Success: true } match && match.Length == text.Strings[^1].Length)
                ReportQuotes(setting, start, "a substitution in quotes is not replaced. To read a variable, remove the quotes.");
        }
        else
        {
            while (IsAtUnquoted)
                _at++;
            text.Strings.Add(_text[start.._at]);
            if (_text[start] is '\u201C' or '\u201E' or '\u2018' or '\'')
                ReportQuotes(setting, start, "typographic and single quotes are part of the value. To quote it, use plain double quotes.");
        }
    }

    // In the plugin's own settings, such a value would be a password that anyone can guess, or a relative folder outside the volume.
    private void ReportQuotes(HoconSetting setting, int start, string problem)
    {
        if (setting.IsAtOrBelow(["akka", "smr"]) || setting.IsAtOrBelow(["akka", "persistence", "log"]))
            throw Error(start, $"{problem} To keep the value as it is, with all its characters, put it in triple quotes.");
        text.Warn(start, problem);
    }

    private string ReadQuoted()
    {
        var quote = _at++;
        while (!IsAtEnd && Next != '"')
        {
            _at += Next != '\\' ? 1
                : Escape().Match(_text, _at) is { Success: true } escape ? escape.Length
                : throw Error(_at, @"a backslash starts no valid escape sequence. Write \\ for each backslash, or / in a path.");
        }

        var content = _text[(quote + 1).._at];
        var lineEnd = content.IndexOf('\n', StringComparison.Ordinal);
        if (lineEnd >= 0 && content.AsSpan(lineEnd).ContainsAny("=:{}]"))
            _runawayQuote ??= quote;
        if (IsAtEnd && _runawayQuote is not null)
            throw Unexpected();
        if (lineEnd >= 0)
            text.Warn(quote, "the string is not closed on this line. Add the missing quote, or use triple quotes for several lines.");
        _at = Math.Min(_at + 1, _text.Length);
        return content;
    }

    private void SkipSeparators(string replacement)
    {
        var start = _at;
        for (SkipBlanks(); Next == ','; SkipBlanks())
            _at++;
        if (_at > start)
            text.Replace(start, _at, replacement);
    }

    private void SkipBlanks()
    {
        while (!IsAtEnd && (char.IsWhiteSpace(Next) || Next == '#' || IsAt("//")))
            _at = char.IsWhiteSpace(Next) ? _at + 1 : _text.IndexOf('\n', _at);
    }

    private bool IsAt(string expected) => _text.AsSpan(_at).StartsWith(expected, StringComparison.Ordinal);

    private FormatException Unexpected() => IsAtEnd
        ? Error(_at - 1, "the text ends in the middle of a key. Complete the setting, or remove it.")
        : Error(_at, $"{Next} is not allowed here. If it is part of a key or a value, put that in double quotes.");

    private FormatException Error(int position, string problem) => _runawayQuote is { } quote
        ? text.Error(quote, "the string is not closed on this line, so it would contain the following lines. Add the missing \".")
        : text.Error(position, problem);

    [GeneratedRegex(@"\G(?>(?:#|//)[^\n]*|[^=:{])*\z")]
    private static partial Regex NoSettings();

    [GeneratedRegex(@"\G\$\{ *(\?)? *([^\s$""{}\[\]:=,#`^?!@*&\\]+) *\}")]
    private static partial Regex SubstitutionSyntax();

    [GeneratedRegex(@"\G\\(?:[""\\/bfnrt]|u[0-9A-Fa-f]{4})")]
    private static partial Regex Escape();
}
