namespace RunAll;

/// <summary>The output and the counts of a finished <see cref="TestRun"/>.</summary>
internal sealed record RunResult(string Name, string Output, TestCounts Counts)
{
    private const int LinesPerFailure = 20;
    private const int MaxLineLength = 300;

    /// <summary>Returns the start of each failed test's report, or the end of the output if the host has crashed or hung.</summary>
    public IEnumerable<string> DescribeFailures()
    {
        if (Counts.Failed == 0)
            return [];
        var reports = Output.Split("\n  Failed ")[1..];
        var lines = reports is []
            ? LinesOf(Output).TakeLast(LinesPerFailure)
            : reports.SelectMany(static report => LinesOf($"  Failed {report}").Take(LinesPerFailure));
        return [$"Failures in {Name}:", .. lines];
    }

    private static IEnumerable<string> LinesOf(string text) =>
        text.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(static line => line[..Math.Min(line.Length, MaxLineLength)]);
}
