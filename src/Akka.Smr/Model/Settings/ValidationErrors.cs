using System.Globalization;
using Akka.Configuration;

namespace Akka.Smr.Model.Settings;

/// <summary>
/// Collects the validation errors of one settings section, so that all are reported together. Each gives the key, its value and the rule.
/// </summary>
internal sealed class ValidationErrors(string path)
{
    private readonly List<string> _errors = [];

    public void Require(bool isValid, string key, object? value, string rule)
    {
        if (!isValid)
            _errors.Add($"{path}.{key} = {Show(value)}: {rule}.");
    }

    public void Between(string key, long value, long min, long max) =>
        Require(value >= min && value <= max, key, value, $"it must be between {min} and {max}");

    public void Between(string key, TimeSpan value, TimeSpan min, TimeSpan max) =>
        Require(value >= min && value <= max, key, value, $"it must be between {Show(min)} and {Show(max)}");

    /// <summary>Checks the path or URL of a backup. The error omits the value, which may hold a secret.</summary>
    public void BackupLocation(string key, string value)
    {
        if (BackupUrl.ProblemOf(value) is { } problem)
            _errors.Add($"{path}.{key}: {problem}");
    }

    /// <summary>All errors, one per line; null if there are none.</summary>
    public string? Text => _errors.Count > 0 ? string.Join(Environment.NewLine, _errors) : null;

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
