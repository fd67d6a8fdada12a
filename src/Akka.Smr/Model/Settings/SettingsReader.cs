using System.Globalization;
using Akka.Configuration;

namespace Akka.Smr.Model.Settings;

/// <summary>
/// Reads the keys of one section. A malformed value causes an exception that gives the key, the value and the expected format.
/// </summary>
internal sealed class SettingsReader(Config section, string path)
{
    /// <summary>Explains the usual reason why a unit that the user wrote is missing.</summary>
    public const string NoBreakSpaceHint =
        "Akka.NET's parser ends an unquoted value at a no-break space, which pasted text often contains: retype the space, " +
        "quote the value, or parse the text with SmrConfig.Parse.";

    // Data is deleted when one of these durations has passed.
    private static readonly string[] RetentionKeys = ["max-age", "erase-after", "expire-after"];

    public string Text(string key) => section.GetValue(key) is { Values.Count: > 0 } value && !value.IsString()
        ? throw InvalidValue(key, "a string", "\"name\"")
        : section.GetString(key, "") ?? "";

    /// <summary>The path of a file or directory, with a leading "~" expanded.</summary>
    public string FilePath(string key) => ValueText.ExpandHome(Text(key));

    public IList<string> Texts(string key, string example = "[\"n1=akka.tcp://store@10.0.0.1:4051\"]")
    {
        // HOCON would read anything else as an empty list.
        if (section.GetValue(key) is { } value && (value.IsString() || value.IsObject()))
            throw InvalidValue(key, "a list of strings", "[\"first\", \"second\"]");
        return section.GetStringList(key, []);
    }

    /// <summary>Reads a section whose keys the user chooses.</summary>
    public Dictionary<string, string> TextsByKey(string key) => section.GetConfig(key).AsEnumerable()
        .ToDictionary(static item => item.Key, static item => item.Value.GetString(), StringComparer.Ordinal);

    /// <summary>Reads a list of members, or one comma-separated string.</summary>
    public IReadOnlyList<MemberAddress> Members(string key)
    {
        var texts = section.GetValue(key) is { } value && value.IsString() ? [Text(key)] : Texts(key);
        return [.. texts.SelectMany(text => MemberList.ParseAll(text, $"{path}.{key}"))];
    }

    public bool Switch(string key) => Read(key, "a switch", "on or off", ValueText.Switch);

    public int Count(string key) => LongCount(key) is >= int.MinValue and <= int.MaxValue and var count
        ? (int)count
        : throw InvalidValue(key, $"a whole number up to {int.MaxValue}", "1000");

    public long LongCount(string key) => Read(key, "a whole number", "1000", ValueText.Count);

    public (long Index, DateTimeOffset? Time) IndexOrTime(string key) => Read<(long, DateTimeOffset?)>(
        key, "a whole number or a quoted time with its offset", $"1000 or \"{Timestamps.Example}\"",
        static text => ValueText.Count(text) is { } index ? (index, null) : Timestamps.Parse(text) is { } time ? (0, time) : null,
        Timestamps.Explain);

    public long LongBytes(string key) =>
        Read(key, "a size in bytes", "65536, 500 KB or 1.5 GiB", static text => text.Length == 0 ? 0 : ValueText.Bytes(text));

    /// <summary>Reads a size for which zero selects the given default.</summary>
    public long LongBytes(string key, long whereZero) => LongBytes(key) is var bytes && bytes != 0 ? bytes : whereZero;

    public int Bytes(string key) => LongBytes(key) is >= int.MinValue and <= int.MaxValue and var bytes
        ? (int)bytes
        : throw InvalidValue(key, "a size below 2 GiB", "64 KiB");

    /// <summary>A duration. <see cref="SettingsWarnings"/> reports the durations without a unit that this method accepts.</summary>
    public TimeSpan Time(string key)
    {
        var time = Read(key, "a duration", "250 ms or 2 s", ValueText.Duration);
        if (time < TimeSpan.FromMinutes(1) && RetentionKeys.Contains(key.Split('.')[^1]) && ValueText.LacksUnit(Text(key)))
        {
            throw new ConfigurationException(
                $"{path}.{key} = {Written(key)} has no unit, so it means {ValidationErrors.Show(time)}, and data is deleted after "
                + $"that time. " +
                $"Without a unit this key must be at least one minute. Add a unit, as in: {Text(key)} d. {NoBreakSpaceHint}");
        }

        return time;
    }

    /// <summary>A duration; null for <c>auto</c>.</summary>
    public TimeSpan? TimeOrAuto(string key) => IsAuto(key) ? null : Read(key, "a duration or auto", "10 s", ValueText.Duration);

    public bool IsAuto(string key) => ValueText.Trim(section.GetString(key) ?? "").Equals("auto", StringComparison.OrdinalIgnoreCase);

    public T Choice<T>(string key)
        where T : struct, Enum
    {
        foreach (var value in Enum.GetValues<T>())
        {
            if (KeyOf(value).Equals(ValueText.Trim(Text(key)), StringComparison.OrdinalIgnoreCase))
                return value;
        }

        throw InvalidValue(key, "one of the allowed values", string.Join(", ", Enum.GetValues<T>().Select(KeyOf)));
    }

    public SettingsReader Section(string key) => new(section.GetConfig(key), $"{path}.{key}");

    /// <summary>Returns the HOCON spelling of an enum value.</summary>
    public static string KeyOf<T>(T value)
        where T : struct, Enum => value.ToString().ToLower(CultureInfo.InvariantCulture);

    private T Read<T>(string key, string expected, string example, Func<string, T?> parse, Func<string, string>? explain = null)
        where T : struct
    {
        if (section.GetValue(key) is not { } value)
            return default;
        return value.GetString() is { } text
            ? parse(text) ?? throw InvalidValue(key, expected, example, explain?.Invoke(text))
            : throw InvalidValue(key, expected, example);
    }

    private ConfigurationException InvalidValue(string key, string expected, string example, string? reason = null) =>
        new($"{path}.{key} = {Written(key)} is not {expected}, as in: {example}.{reason}");

    private string Written(string key)
    {
        var value = section.GetValue(key);
        return value is null ? "(nothing)" : value.IsString() ? $"\"{value.GetString()}\"" : value.ToString() ?? "";
    }
}
