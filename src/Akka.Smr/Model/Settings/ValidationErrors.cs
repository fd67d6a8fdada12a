using System.Globalization;
using Akka.Configuration;

namespace Akka.Smr.Model.Settings;

/// <summary>
/// Collects the validation errors of one settings section, so that all are reported together. Each gives the key, its value and the rule.
/// </summary>
internal sealed class ValidationErrors(string path)
{
    private readonly List<string> _sentences = [];

    public void Require(bool isRight, string key, object? value, string rule)
    {
        if (!isRight)
            _sentences.Add($"{path}.{key} = {Show(value)}: {rule}.");
    }

    public void Between(string key, long value, long least, long most) =>
        Require(value >= least && value <= most, key, value, $"it must be between {least} and {most}");

    public void Between(string key, TimeSpan value, TimeSpan least, TimeSpan most) =>
        Require(value >= least && value <= most, key, value, $"it must be between {Show(least)} and {Show(most)}");

    /// <summary>All errors, one per line; null if there are none.</summary>
    public string? Text => _sentences.Count > 0 ? string.Join(Environment.NewLine, _sentences) : null;

    /// <summary>Throws <see cref="ConfigurationException"/> if there are errors.</summary>
    public void Throw()
    {
        if (Text is { } text)
            throw new ConfigurationException(text);
    }

    /// <summary>Formats a value as HOCON.</summary>
    public static string Show(object? value) => value switch
    {
        TimeSpan time => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds} ms"),
        string text => $"\"{text}\"",
        null => "(nothing)",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
    };
}
