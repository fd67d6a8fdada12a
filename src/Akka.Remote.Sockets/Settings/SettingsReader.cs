using System.Globalization;
using Akka.Configuration;

namespace Akka.Remote.Sockets.Settings;

/// <summary>
/// Reads a configuration section with Akka's own parsers, so that a value means what it means to DotNetty. An error names the key, the
/// value and what is allowed.
/// </summary>
/// <param name="config">The section.</param>
/// <param name="section">The path of the section, for error messages.</param>
internal sealed class SettingsReader(Config config, string section)
{
    public string Text(string key) => Parse(key, "a string", () => config.GetString(key, "") ?? "");

    public IList<string> List(string key) => Parse(key, "a list of strings", () => config.GetStringList(key, []));

    public bool Switch(string key, bool otherwise = false) => Parse(key, "on or off", () => config.GetBoolean(key, otherwise));

    public int Number(string key, int min, int max) =>
        Parse(key, Invariant($"a whole number from {min} to {max}"), () => config.GetInt(key), value => value >= min && value <= max);

    /// <summary>Reads a number, or returns null for <c>auto</c>.</summary>
    public int? NumberOrAuto(string key, int min, int max) => Text(key) == "auto" ? null : Parse(
        key, Invariant($"auto or a whole number from {min} to {max}"), () => config.GetInt(key), value => value >= min && value <= max);

    /// <summary>Throws for a key in a subsection that the defaults do not have.</summary>
    public void RefuseUnknownKeys(string subsection, Config defaults)
    {
        var known = defaults.GetValue(subsection).GetObject().Items.Keys;
        if (config.GetConfig(subsection).AsEnumerable().Select(static entry => entry.Key).Except(known).FirstOrDefault() is { } unknown)
            throw Invalid($"{subsection}.{unknown}", $"is not a known setting. The valid keys are: {string.Join(", ", known)}.");
    }

    public int Bytes(string key, int min, int max) => (int)Parse(
        key,
        Invariant($"a size from {min}b to {max}b, with a unit such as b, KiB or MiB"),
        () => config.GetByteSize(key) ?? 0,
        value => value >= min && value <= max);

    public TimeSpan Duration(string key, TimeSpan min, TimeSpan? max = null) => Parse(
        key,
        Invariant($"a duration from {min.TotalMilliseconds} ms to {(max is { } limit ? Invariant($"{limit.TotalSeconds} s") : "365 d")}"),
        () => config.GetTimeSpan(key, allowInfinite: false),
        value => value >= min && value <= (max ?? TimeSpan.FromDays(365)));

    public string Choice(string key, params string[] choices) =>
        Parse(key, string.Join(" or ", choices), () => Text(key).ToLowerInvariant(), choices.Contains);

    /// <summary>Returns the exception for a key whose value cannot be used.</summary>
    public ConfigurationException Invalid(string key, string problem, Exception? cause = null) =>
        new($"{section}.{key} = {Show(key)} {problem}", cause);

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private string Show(string key) =>
        config.GetValue(key) is { } value ? value.IsString() ? $"\"{value.GetString()}\"" : value.ToString() : "\"\"";

    private T Parse<T>(string key, string allowed, Func<T> parse, Func<T, bool>? isAllowed = null)
    {
        T value;
        try
        {
            value = parse();
        }
        catch (Exception failure) when (failure is not (ConfigurationException or OutOfMemoryException))
        {
            throw Invalid(key, $"is invalid. Use {allowed}.", failure);
        }

        return isAllowed?.Invoke(value) == false ? throw Invalid(key, $"is invalid. Use {allowed}.") : value;
    }
}
