using System.Diagnostics;

namespace Akka.Remote.Sockets.Tests.Support;

internal static class Waiting
{
    /// <summary>The limit of every wait. It only ends a test that fails.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>Polls until the condition is true.</summary>
    public static async Task Until(string expected, Func<Task<bool>> condition)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(2));
        for (var started = Stopwatch.GetTimestamp(); !await condition(); await timer.WaitForNextTickAsync())
            Assert.True(Stopwatch.GetElapsedTime(started) < Limit, $"Timed out waiting until {expected}.");
    }

    public static Task Until(string expected, Func<bool> condition) => Until(expected, () => Task.FromResult(condition()));
}
