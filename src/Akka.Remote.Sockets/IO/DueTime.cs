namespace Akka.Remote.Sockets.IO;

/// <summary>A point in time on the monotonic clock.</summary>
/// <param name="Milliseconds">The value of <see cref="Environment.TickCount64"/> at that time.</param>
internal readonly record struct DueTime(long Milliseconds)
{
    public static DueTime None => new(long.MaxValue);

    public bool HasPassed => this != None && Environment.TickCount64 >= Milliseconds;

    /// <summary>The remaining time, from zero to at most one day.</summary>
    public TimeSpan Remaining =>
        TimeSpan.FromMilliseconds(Math.Clamp(Milliseconds - Environment.TickCount64, 0, TimeSpan.MillisecondsPerDay));

    public static DueTime After(TimeSpan time) => new(Environment.TickCount64 + (long)time.TotalMilliseconds);

    public static DueTime Earlier(DueTime one, DueTime other) => one.Milliseconds <= other.Milliseconds ? one : other;
}
