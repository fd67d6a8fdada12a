using System.Globalization;

namespace KeyValue.Options;

/// <summary>Parses a command line of --name value pairs and switches. An unknown option is an error.</summary>
internal sealed class CommandLine
{
    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    /// <param name="args">The arguments of the process.</param>
    /// <param name="names">The options that take a value.</param>
    /// <param name="switches">The options that take no value.</param>
    public CommandLine(IReadOnlyList<string> args, IReadOnlyCollection<string> names, IReadOnlyCollection<string> switches)
    {
        for (var i = 0; i < args.Count; i++)
        {
            var (name, value) = args[i].Split('=', 2) is [var left, var right] ? (left, right) : (args[i], null);
            if (names.Contains(name))
                value ??= ++i < args.Count ? args[i] : throw new OptionException($"{name} needs a value.");
            else if (!switches.Contains(name))
                throw new OptionException($"Unknown option [{args[i]}].");
            else if (value is not null)
                throw new OptionException($"{name} takes no value.");
            if (!_values.TryAdd(name, value ?? ""))
                throw new OptionException($"{name} is given twice.");
        }
    }

    public bool Has(string name) => _values.ContainsKey(name);

    public string? Optional(string name) => _values.GetValueOrDefault(name);

    public string Required(string name) =>
        Optional(name) is { Length: > 0 } value ? value : throw new OptionException($"{name} is required.");

    public long? Number(string name, long min, long max)
    {
        if (Optional(name) is not { } text)
            return null;
        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max)
            return number;
        throw new OptionException($"{name} is [{text}]; it must be an integer from {min} to {max}.");
    }

    /// <summary>Parses a duration such as "90s" or "15m". A number without a unit means seconds.</summary>
    public TimeSpan? Duration(string name)
    {
        if (Optional(name) is not { } text)
            return null;
        var digits = text.AsSpan().TrimEnd("mshd");
        var unit = text[digits.Length..] switch
        {
            "ms" => TimeSpan.FromMilliseconds(1),
            "" or "s" => TimeSpan.FromSeconds(1),
            "m" => TimeSpan.FromMinutes(1),
            "h" => TimeSpan.FromHours(1),
            "d" => TimeSpan.FromDays(1),
            _ => TimeSpan.Zero,
        };
        if (unit > TimeSpan.Zero && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0)
            return unit * count;
        throw new OptionException($"{name} is [{text}]; it must be a duration such as 500ms, 90s, 15m or 1h.");
    }
}
