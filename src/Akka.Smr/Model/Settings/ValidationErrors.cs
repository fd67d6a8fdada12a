using System.Globalization;
using Akka.Configuration;

namespace Akka.Smr.Model.Settings;

/// <summary>Gathers what is wrong with one section of the settings, so that all of it is said at once: the key, its value, and what would be right.</summary>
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

    /// <summary>All of it; null if there was nothing.</summary>
    public string? Text => _sentences.Count > 0 ? string.Join(Environment.NewLine, _sentences) : null;

    /// <summary>Throws <see cref="ConfigurationException"/> if there was anything.</summary>
    public void Throw()
    {
        if (Text is { } text)
            throw new ConfigurationException(text);
    }

    /// <summary>A value as it would be written.</summary>
    public static string Show(object? value) => value switch
    {
        TimeSpan time => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds} ms"),
        string text => $"\"{text}\"",
        null => "(nothing)",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
    };
}
