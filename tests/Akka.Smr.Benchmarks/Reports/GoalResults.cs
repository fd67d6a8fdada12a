using System.Text.Json;

namespace Akka.Smr.Benchmarks.Reports;

/// <summary>The content of the result file of the verb <c>goals</c>: the latest result of each section.</summary>
internal sealed record GoalResults
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    public Dictionary<string, SectionResult> Sections { get; init; } = new(StringComparer.Ordinal);

    /// <summary>Reads the file if it exists. Throws <see cref="InvalidDataException"/> if it has other content.</summary>
    public static async Task<GoalResults> Load(string file)
    {
        if (!File.Exists(file))
            return new GoalResults();
        try
        {
            return JsonSerializer.Deserialize<GoalResults>(await File.ReadAllTextAsync(file), Json) is { Sections.Count: > 0 } results
                ? results
                : throw new JsonException("It has no sections.");
        }
        catch (JsonException invalid)
        {
            throw new InvalidDataException(
                $"{file} is not a result file of the verb goals. Delete it, or pass another with --json.", invalid);
        }
    }

    public Task Save(string file) => File.WriteAllTextAsync(file, JsonSerializer.Serialize(this, Json));
}

/// <summary>The measurements of one section.</summary>
internal sealed record SectionResult
{
    public DateTimeOffset At { get; init; } = DateTimeOffset.UtcNow;

    public string Machine { get; init; } = Report.ThisMachine;

    /// <summary>The command-line arguments of the run.</summary>
    public string Arguments { get; init; } = "";

    /// <summary>The rows of each round.</summary>
    public IReadOnlyList<IReadOnlyList<Row>> Rounds { get; init; } = [];

    /// <summary>The rows of each round with open-loop clients.</summary>
    public IReadOnlyList<IReadOnlyList<Row>> Latencies { get; init; } = [];

    public IReadOnlyList<Finding> Findings { get; init; } = [];

    /// <summary>The reason, by name, why a competing system was not measured.</summary>
    public IReadOnlyDictionary<string, string> LeftOut { get; init; } = new Dictionary<string, string>();

    /// <summary>The single measurements of a section that has no rows.</summary>
    public string Note { get; init; } = "";
}
