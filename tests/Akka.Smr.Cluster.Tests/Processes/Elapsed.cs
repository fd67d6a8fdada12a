namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>A real delay, for tests in which the duration itself matters, such as how long a process is paused.</summary>
internal static class Elapsed
{
    public static async Task After(TimeSpan time)
    {
        using var timer = new PeriodicTimer(time);
        await timer.WaitForNextTickAsync();
    }
}
