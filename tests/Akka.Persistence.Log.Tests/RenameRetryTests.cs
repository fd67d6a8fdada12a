using Akka.Shared;
using Xunit;

namespace Akka.Persistence.Log.Tests;

/// <summary>Tests the retries of a rename on Windows, with that system's error numbers.</summary>
public sealed class RenameRetryTests
{
    [Theory]
    [InlineData(5, 3, 0, 7)]
    [InlineData(32, 3, 0, 7)]
    [InlineData(32, int.MaxValue, 32, 1023)]
    [InlineData(112, 1, 112, 0)]
    public void Only_a_file_in_use_is_retried_and_for_about_a_second(int error, int failures, int expectedError, int expectedMilliseconds)
    {
        var (calls, waited) = (0, 0);

        var result = DurableFiles.RetryWhileInUse(() => calls++ < failures ? error : 0, milliseconds => waited += milliseconds);

        Assert.Equal((expectedError, expectedMilliseconds), (result, waited));
    }
}
