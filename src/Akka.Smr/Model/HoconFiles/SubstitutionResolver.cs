using System.Text;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Substitution = Akka.Smr.Model.HoconFiles.HoconSetting.Substitution;

namespace Akka.Smr.Model.HoconFiles;

/// <summary>
/// Parses a scanned text with its substitutions. Akka.NET's parser knows neither the environment nor <c>${?NAME}</c>, and overflows the
/// stack at a cycle, so it gets only substitutions of settings that exist.
/// </summary>
internal sealed class SubstitutionResolver(HoconText text, Func<string, string?> variable)
{
    // Holds the values of variables during parsing. In place, their quotes could join neighboring ones to a triple quote.
    private const string Variables = "smr-variables";

    private readonly PathIndex<HoconSetting> _byPath = text.ByPath;

    // The settings that have substitutions and a value.
    private readonly List<HoconSetting> _users = [.. text.Settings.Where(static setting => setting.Substitutions.Count > 0)];

    // An entry is null while its substitutions are being followed.
    private readonly Dictionary<HoconSetting, Expansion?> _expansions = new(ReferenceEqualityComparer.Instance);

    private long _substituted;

    public Config Parse()
    {
        OmitEmptySettings().ForEach(CheckUsers);
        var variables = new StringBuilder();
        foreach (var setting in _users)
        {
            foreach (var substitution in setting.Substitutions)
                text.Replace(substitution.Start, substitution.End, $"${{{Resolve(setting, substitution, variables)}}}");
            Expand(setting, depth: 1);
        }

        try
        {
            var config = ConfigurationFactory.ParseString($"{variables}{text.WithReplacements()}");
            config.Root.GetObject().Items.Remove(Variables);
            return config;
        }
        catch (FormatException unresolved) when (NamedIn(unresolved.Message) is { } substitution)
        {
            throw text.Error(substitution.Start, $"the section that should contain {substitution.Name} has no such setting. Add it there.");
        }
    }

    private List<HoconSetting> OmitEmptySettings()
    {
        var targets = new PathIndex<Substitution>();
        foreach (var substitution in _users.SelectMany(static setting => setting.Substitutions))
            targets.Add(substitution.Target, substitution);
        List<HoconSetting> omitted = [];
        for (var from = 0; _users.FindIndex(from, HasNoValue) is >= 0 and var index;)
        {
            var setting = _users[index];
            omitted.Add(setting);
            _users.RemoveAt(index);
            _byPath.Remove(setting.Path, setting);
            text.Replace(setting.Start, setting.End, "");

            // An earlier setting may have had its value from this one.
            from = targets.AtOrAbove(setting.Path).Concat(targets.AtOrBelow(setting.Path)).Any() ? 0 : index;
        }

        return omitted;
    }

    private Substitution? NamedIn(string message) => _users.SelectMany(static setting => setting.Substitutions)
        .FirstOrDefault(substitution => message.EndsWith($": {substitution.Name}", StringComparison.Ordinal));

    // As HOCON specifies, such a setting leaves the earlier value or the default in effect.
    private bool HasNoValue(HoconSetting setting) =>
        setting.Parts > 0 && setting.Parts == setting.Substitutions.Count && setting.Substitutions.TrueForAll(one => IsDefined(one, setting)
            ? setting.Parts == 1 && setting.IsAt(one.Target)
            : one.IsOptional && variable(one.Name) is null);

    private bool IsDefined(Substitution substitution, HoconSetting user) =>
        SourcesOf(substitution).Any(other => !ReferenceEquals(other, user));

    // The settings at and below the target, and those above it that may get it through a substitution of their own.
    private IEnumerable<HoconSetting> SourcesOf(Substitution substitution) => _byPath.AtOrBelow(substitution.Target)
        .Concat(_byPath.AtOrAbove(substitution.Target[..^1]).Where(static other => other.Substitutions.Count > 0));

    // Returns the path that Akka.NET's parser is to substitute.
    private string Resolve(HoconSetting setting, Substitution substitution, StringBuilder variables)
    {
        var name = substitution.Name;
        if (IsDefined(substitution, setting))
        {
            if (IsSection(substitution.Target) && IsSection(setting.Path))
            {
                throw text.Error(
                    substitution.Start, $"the section ${{{name}}} cannot be merged with other settings. Copy its settings to this place.");
            }

            return name;
        }

        var value = variable(name) ?? (substitution.IsOptional ? "" : throw text.Error(
            substitution.Start,
            $"{name} is neither a setting of this text nor an environment variable. Set it, or write ${{?{name}}} if it is optional."));
        var path = $"{Variables}.{substitution.Start}";
        var escaped = value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
        variables.Append(path).Append(" = \"").Append(escaped).Append("\"\n");
        return path;
    }

    private bool IsSection(string[] path) => _byPath.AtOrBelow(path)
        .Any(other => (other.IsAt(path) ? other.IsSection : other.Path[path.Length] is not ['[', ..]) && !IsOverridden(other));

    // A later string replaces a setting, also with the section or list that contains it.
    private bool IsOverridden(HoconSetting setting) =>
        _byPath.AtOrAbove(setting.Path).Any(later => later.Start > setting.Start && later.HasString);

    /// <summary>Follows a setting's substitutions. Throws at a cycle, and past the limits.</summary>
    private Expansion Expand(HoconSetting setting, int depth)
    {
        if (!_expansions.TryAdd(setting, null))
        {
            return _expansions[setting]
                ?? throw text.Error(setting.Start, "the value depends on itself through a substitution. Write the whole value instead.");
        }

        CheckDepth(setting, depth);
        var whole = new Expansion(Length: 0, Depth: 1);
        foreach (var source in setting.Substitutions.Where(one => IsDefined(one, setting)).SelectMany(SourcesOf))
        {
            var inner = source.Substitutions.Count > 0 && !IsOverridden(source) ? Expand(source, depth + 1) : default;
            var length = inner.Length + (source.IsSection ? source.Path[^1].Length + 1 : source.End - source.Start);
            whole = new Expansion(whole.Length + length, Math.Max(whole.Depth, inner.Depth + 1));
            _substituted += length;
            if (_substituted > HoconLimits.Substituted)
            {
                throw text.Error(
                    setting.Start, $"the substitutions copy more than the limit of {HoconLimits.Substituted} characters. Copy less.");
            }
        }

        CheckDepth(setting, whole.Depth);
        _expansions[setting] = whole;
        return whole;
    }

    private void CheckDepth(HoconSetting setting, int depth)
    {
        if (depth > HoconLimits.Depth)
            throw text.Error(setting.Start, $"a chain of substitutions exceeds the limit of {HoconLimits.Depth}. Shorten it.");
    }

    // A listener without users asks for no password.
    private void CheckUsers(HoconSetting omitted)
    {
        foreach (var users in KnownKeys.UserSections.Select(static path => path.Split('.')))
        {
            if (omitted.IsAtOrBelow(users) && !_byPath.AtOrBelow(users).Any(other => other.Path.Length > users.Length))
            {
                throw text.Error(
                    omitted.Start,
                    $"{omitted.Substitutions[0].Name} is not set, so {string.Join('.', users)} would be empty, and clients would need no " +
                    "password. Set the variable, or remove the user.");
            }
        }
    }

    /// <summary>The characters that a setting's substitutions copy, and the length of their longest chain.</summary>
    private readonly record struct Expansion(long Length, int Depth);
}
