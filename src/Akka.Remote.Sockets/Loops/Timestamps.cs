using System.Diagnostics;

namespace Akka.Remote.Sockets.Loops;

/// <summary>Converts durations to the unit of <see cref="Stopwatch.GetTimestamp"/>.</summary>
internal static class Timestamps
{
    public static long Of(TimeSpan duration) => (long)(duration.TotalSeconds * Stopwatch.Frequency);
}
