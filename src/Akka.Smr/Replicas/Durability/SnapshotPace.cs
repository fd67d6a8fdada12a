using Akka.Smr.Raft;

namespace Akka.Smr.Replicas.Durability;

/// <summary>
/// Decides when a busy voter writes the next piece of one snapshot. Voters reach their thresholds together, so they write in short turns,
/// and a majority is always free to acknowledge entries. The turns follow cluster time, which needs no messages. A voter that is behind
/// its schedule ignores the turns.
/// </summary>
/// <param name="options">The limits of the log.</param>
/// <param name="rank">This member's position among the voters.</param>
/// <param name="voters">The number of voters.</param>
/// <param name="expectedBytes">The size of the previous snapshot.</param>
/// <param name="start">The log at the start of the snapshot.</param>
internal sealed class SnapshotPace(RaftOptions options, int rank, int voters, long expectedBytes, LogSample start)
{
    // A snapshot of up to this size is written without delay.
    private const long SmallBytes = 1 << 20;

    // A group is busy if it appends this many entries within the interval.
    private const int BusyEntries = 16;
    private static readonly TimeSpan BusyInterval = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(50);

    // The rest of a turn is left for the piece in progress.
    private static readonly TimeSpan LastStart = TimeSpan.FromMilliseconds(40);

    // A requested snapshot should end within this time, which bounds the delay that pacing adds for its caller.
    private static readonly TimeSpan AllowedWait = TimeSpan.FromSeconds(3);

    // Voters may share a turn if they are a minority.
    private readonly int _turns = voters == 4 ? 4 : 3;
    private readonly long _logBytesAtStart = start.Bytes;

    // The snapshot should end before the next is due, and before the log is half full. Compaction would then keep no entries for lagging
    // followers, a standby or historical queries.
    private readonly double _allowedGrowth = 0.75 * Math.Min(options.SnapshotAfterBytes, (options.MaxLogBytes / 2) - start.Bytes);

    private LogSample _recent = start;
    private TimeSpan _busyUntil;

    /// <summary>Returns the length that is written without delay, given the size of the previous snapshot.</summary>
    public static long UnpacedBytes(long expectedBytes) => expectedBytes > SmallBytes ? 0 : SmallBytes;

    /// <summary>Returns the delay before the next piece. It is zero in an idle group, and while the snapshot is behind.</summary>
    /// <param name="writtenBytes">The length so far.</param>
    /// <param name="log">The log now.</param>
    /// <param name="waited">The time for which a caller has waited for the snapshot.</param>
    public TimeSpan DelayAfter(long writtenBytes, LogSample log, TimeSpan waited = default)
    {
        if (log.LastIndex - _recent.LastIndex is >= BusyEntries and var appended)
        {
            if ((log.Clock - _recent.Clock) / appended <= BusyInterval / BusyEntries)
                _busyUntil = log.Clock + BusyInterval;
            _recent = log;
        }

        if (log.Clock >= _busyUntil || _allowedGrowth <= 0)
            return TimeSpan.Zero;

        // A snapshot that exceeds the previous one has an unknown size, and is assumed to be half done.
        var progress = writtenBytes <= expectedBytes ? (double)writtenBytes / expectedBytes : 0.5;
        var usedAllowance = Math.Max((log.Bytes - _logBytesAtStart) / _allowedGrowth, waited / AllowedWait);
        if (progress < usedAllowance)
            return TimeSpan.Zero;

        // A follower's cluster time advances only with entries, so its own clock continues it.
        var (time, round) = (_recent.ClusterTime + (log.Clock - _recent.Clock), _turns * Turn);
        var sinceOwnTurn = new TimeSpan((time + round - (rank % _turns * Turn)).Ticks % round.Ticks);
        return sinceOwnTurn < LastStart ? TimeSpan.Zero : round - sinceOwnTurn;
    }
}

/// <summary>The state of a member's log at a time on its own clock.</summary>
internal readonly record struct LogSample(TimeSpan Clock, TimeSpan ClusterTime, long LastIndex, long Bytes);
