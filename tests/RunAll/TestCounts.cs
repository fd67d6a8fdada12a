using System.Globalization;
using System.Text.RegularExpressions;

namespace RunAll;

internal readonly record struct TestCounts(int Passed, int Failed, int Skipped)
{
    public static TestCounts OneFailure => new(0, 1, 0);

    /// <summary>
    /// Reads the summary of <c>dotnet test</c>. A host that crashes or hangs reports only the tests that had finished, and a run can exit
    /// with 0 on SIGTERM. An error or a missing summary therefore counts as a failure.
    /// </summary>
    public static TestCounts Of(string output, int exitCode)
    {
        if (Regex.Matches(output, @"Failed: +(\d+), Passed: +(\d+), Skipped: +(\d+)") is not [.., var summary])
            return OneFailure;
        var hasError = exitCode != 0 || output.Contains("\nTest Run Aborted", StringComparison.Ordinal);
        return new(Passed: Count(2), Failed: Math.Max(Count(1), hasError ? 1 : 0), Skipped: Count(3));

        int Count(int group) => int.Parse(summary.Groups[group].Value, CultureInfo.InvariantCulture);
    }

    public static TestCounts Sum(TestCounts one, TestCounts other) =>
        new(one.Passed + other.Passed, one.Failed + other.Failed, one.Skipped + other.Skipped);

    public override string ToString() => $"{Passed} passed, {Failed} failed, {Skipped} skipped";
}
