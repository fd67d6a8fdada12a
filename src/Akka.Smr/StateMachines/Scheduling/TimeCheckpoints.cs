namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>Decides when an idle leader writes the cluster time to the log, so that timers survive a stop of all members.</summary>
internal static class TimeCheckpoints
{
    private const long MinIntervalTicks = 5 * TimeSpan.TicksPerSecond;
    private const int CheckpointsPerDelay = 10;

    /// <summary>Returns the cluster time of the next checkpoint; <see cref="long.MaxValue"/> if checkpoints are disabled.</summary>
    /// <param name="persisted">The cluster time of the last log entry.</param>
    /// <param name="firstDue">The cluster time at which the first timer is due.</param>
    /// <param name="leaderSince">The cluster time at which this leader took over.</param>
    /// <param name="maxInterval">See <see cref="GroupSettings.TimerCheckpointInterval"/>.</param>
    public static long Next(long persisted, long firstDue, long leaderSince, TimeSpan maxInterval)
    {
        if (maxInterval == TimeSpan.Zero)
            return long.MaxValue;

        // The interval doubles from the start of the leadership, so timers advance even if restarts are more frequent than the setting.
        var interval = Math.Min((firstDue - persisted) / CheckpointsPerDelay, persisted - leaderSince);
        return persisted + Math.Min(Math.Max(interval, MinIntervalTicks), maxInterval.Ticks);
    }
}
