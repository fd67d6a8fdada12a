using RunAll;
using Xunit;

namespace Akka.Smr.Conventions.Tests.Runner;

public sealed class TestCountsTests
{
    [Theory]
    [InlineData("Failed: 0, Passed: 5, Skipped: 2", 0, 0)]
    [InlineData("Failed: 3, Passed: 5, Skipped: 2", 1, 3)]
    [InlineData("Failed: 0, Passed: 5, Skipped: 2", 1, 1)]
    [InlineData("Failed: 0, Passed: 5, Skipped: 2\nTest Run Aborted.", 0, 1)]
    [InlineData("No test matches the given testcase filter", 0, 1)]
    [InlineData("", 0, 1)]
    public void Crash_or_missing_tests_count_as_a_failure(string output, int exitCode, int failed) =>
        Assert.Equal(failed, TestCounts.Of(output, exitCode).Failed);
}
