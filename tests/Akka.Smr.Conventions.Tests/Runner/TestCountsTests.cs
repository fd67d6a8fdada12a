using RunAll;
using Xunit;

namespace Akka.Smr.Conventions.Tests.Runner;

public sealed class TestCountsTests
{
    [Theory]
    [InlineData("Failed: 0, Passed: 5, Skipped: 2", 0, false, 0)]
    [InlineData("Failed: 3, Passed: 5, Skipped: 2", 1, false, 3)]
    [InlineData("Failed: 0, Passed: 5, Skipped: 2", 1, false, 1)]
    [InlineData("Failed: 0, Passed: 5, Skipped: 2\nTest Run Aborted.", 0, false, 1)]
    [InlineData("No test matches the given testcase filter", 0, true, 0)]
    [InlineData("No test matches the given testcase filter", 0, false, 1)]
    [InlineData("No test matches the given testcase filter", 1, true, 1)]
    [InlineData("", 0, true, 1)]
    public void Crash_or_missing_tests_count_as_a_failure(string output, int exitCode, bool mayBeEmpty, int failed) =>
        Assert.Equal(failed, TestCounts.Of(output, exitCode, mayBeEmpty).Failed);
}
