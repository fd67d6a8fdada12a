using System.Text.Json;

namespace Akka.Smr.Benchmarks.Reports;

/// <summary>
/// Collects the results that have a target. Each verb adds its own. A file accumulates those of several verbs, so that one table can cover
/// verbs that ran at different times.
/// </summary>
internal static class Findings
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };
    private static readonly List<Finding> Found = [];

    /// <summary>The findings added since the last save, in order.</summary>
    public static IReadOnlyList<Finding> All => Found;

    public static void AtMost(string what, double measured, double aim, string unit = "") =>
        Add([new Finding(what, measured, unit, aim, IsLimit: true)]);

    public static void AtLeast(string what, double measured, double aim, string unit = "") =>
        Add([new Finding(what, measured, unit, aim, IsLimit: false)]);

    public static void Add(IEnumerable<Finding> findings)
    {
        foreach (var finding in findings)
        {
            Found.Add(finding);
            Console.WriteLine(finding);
        }
    }

    /// <summary>Writes a Markdown table of the goals, each with the last of its findings.</summary>
    public static void WriteGoals(TextWriter to, IEnumerable<Goal> goals, IReadOnlyList<Finding> findings)
    {
        to.WriteLine("| goal | measured | aim | met |");
        to.WriteLine("|---|---|---|---|");
        foreach (var goal in goals)
            to.WriteLine((findings.LastOrDefault(finding => finding.What == goal.What) ?? goal.Measured(double.NaN)).ToLine());
    }

    /// <summary>Saves the findings to the file. A finding replaces an earlier one of the same name, or is appended.</summary>
    public static async Task Save(string file)
    {
        List<Finding> all = File.Exists(file) ? [.. await Read(file)] : [];
        foreach (var finding in Found)
        {
            var place = all.FindIndex(old => old.What == finding.What);
            if (place < 0)
                all.Add(finding);
            else
                all[place] = finding;
        }

        Found.Clear();
        await File.WriteAllTextAsync(file, JsonSerializer.Serialize(all, Json));
    }

    /// <summary>Prints a Markdown table of all findings in the file.</summary>
    public static async Task PrintTable(string file)
    {
        Console.WriteLine("| what | measured | aim | reached |");
        Console.WriteLine("| --- | --- | --- | --- |");
        foreach (var finding in await Read(file))
            Console.WriteLine(finding.ToLine());
    }

    private static async Task<IReadOnlyList<Finding>> Read(string file) =>
        JsonSerializer.Deserialize<IReadOnlyList<Finding>>(await File.ReadAllTextAsync(file), Json)
            ?? throw new InvalidDataException($"{file} has no findings.");
}
