using System.Globalization;
using System.Text;
using Akka.Configuration;

namespace Akka.Smr.Hosting;

/// <summary>Builds a HOCON section from options. Null values are omitted, so that other configuration applies to them.</summary>
internal sealed class HoconSection(string path)
{
    private readonly StringBuilder _text = new();

    public void Add(string key, string? value) => Write(key, value is null ? null : Quote(value));

    public void Add(string key, string[]? values) => Write(key, values is null ? null : $"[{string.Join(", ", values.Select(Quote))}]");

    public void Add(string key, int? value) => Write(key, value?.ToString(CultureInfo.InvariantCulture));

    public void Add(string key, bool? value) => Write(key, value switch { null => null, true => "on", false => "off" });

    public void Add(string key, TimeSpan? value) =>
        Write(key, value is { } time ? string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds} ms") : null);

    public void Add(string key, DateTimeOffset? value) => Add(key, value?.ToString("O", CultureInfo.InvariantCulture));

    public void Add<TChoice>(string key, TChoice? value)
        where TChoice : struct, Enum =>
        Write(key, value?.ToString().ToLowerInvariant());

    /// <summary>Returns the values under the section's path. The section exists even if it is empty.</summary>
    public Config ToConfig() => ConfigurationFactory.ParseString($"{path} {{\n{_text}}}");

    public static string Quote(string value) =>
        $"\"{value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    private void Write(string key, string? value)
    {
        if (value is not null)
            _text.Append(key).Append(" = ").Append(value).Append('\n');
    }
}
