using System.Globalization;

namespace Akka.Smr.Benchmarks;

/// <summary>A verb's options, each a name and a value: <c>--clients 1,64</c>.</summary>
internal sealed class Options
{
    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    /// <summary>Parses the options. Throws <see cref="ArgumentException"/> for an unknown option.</summary>
    public Options(string[] args, params string[] known)
    {
        if (args.Length % 2 != 0)
            throw new ArgumentException("Every option has a value.");
        for (var i = 0; i < args.Length; i += 2)
        {
            var name = args[i].StartsWith("--", StringComparison.Ordinal) ? args[i][2..] : "";
            if (!known.Contains(name))
                throw new ArgumentException($"{args[i]} is unknown; there are --{string.Join(", --", known)}.");
            _values[name] = args[i + 1];
        }
    }

    private Options(Options other) => _values = new(other._values, StringComparer.Ordinal);

    /// <summary>Returns a copy with one option set.</summary>
    public Options With(string name, string value) => new(this) { _values = { [name] = value } };

    /// <summary>Returns the selected choices: all by default, and none for "none". Throws for an unknown choice.</summary>
    public string[] Choices(string name, string[] known)
    {
        string[] chosen = Text(name) switch { null => known, "none" => [], var some => [.. some.Split(',').Distinct()] };
        return chosen.Except(known).FirstOrDefault() is { } unknown
            ? throw new ArgumentException($"--{name} has no choice {unknown}. Pass {string.Join(',', known)}, some of them, or none.")
            : chosen;
    }

    public string? Text(string name) => _values.GetValueOrDefault(name);

    public int Number(string name, int defaultValue) => _values.TryGetValue(name, out var value) ? Parse(value) : defaultValue;

    /// <summary>Returns a duration, which may have a fraction: <c>--seconds 0.5</c>.</summary>
    public TimeSpan Seconds(string name, double defaultValue) =>
        TimeSpan.FromSeconds(Text(name) is { } value ? double.Parse(value, CultureInfo.InvariantCulture) : defaultValue);

    /// <summary>Returns lines of HOCON that are separated by semicolons; see <see cref="Nodes.NodeOptions.Settings"/>.</summary>
    public string[] Settings(string name) =>
        Text(name)?.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

    public int[] Numbers(string name, params int[] defaultValue) =>
        _values.TryGetValue(name, out var value) ? [.. value.Split(',').Select(Parse)] : defaultValue;

    /// <summary>Returns true if the given part of a benchmark should run. All parts run unless <c>--rows</c> selects some.</summary>
    public bool IsWanted(string rows) => Text("rows") is not { } wanted || wanted.Split(',').Contains(rows);

    /// <summary>The full path of another build's benchmark assembly, from <c>--baseline</c>.</summary>
    public string? Baseline => Text("baseline") is not { } file ? null
        : File.Exists(file) ? Path.GetFullPath(file)
        : throw new ArgumentException($"{file} does not exist. --baseline takes the path of another build's Akka.Smr.Benchmarks.dll.");

    /// <summary>The folder for everything that is written.</summary>
    public string Folder => Text("folder") ?? Path.GetTempPath();

    private static int Parse(string value) => int.Parse(value, CultureInfo.InvariantCulture);
}
