using Akka.Smr.Raft;

namespace Akka.Smr.Replicas.Durability;

/// <summary>
/// Decides when a busy voter writes the next piece of one snapshot. Voters reach their thresholds together, so they write in short turns,
/// and a majority is always free to acknowledge entries. The turns follow cluster time, which needs no messages.
/// </summary>
/// <param name="options">The limits of the log.</param>
/// <param name="rank">This member's position among the voters.</param>
/// <param name="voters">The number of voters.</param>
/// <param name="expectedBytes">The size of the previous snapshot.</param>
/// <param name="start">The log at the start of the snapshot.</param>
internal sealed class SnapshotPace(RaftOptions options, int rank, int voters, long expectedBytes, LogSample start)
{
    /// <summary>The size up to which a snapshot is written without delay.</summary>
    public const long UnpacedBytes = 1 << 20;

    // A group is busy if it appends this many entries within the interval.
    private const int BusyEntries = 16;
    private static readonly TimeSpan BusyInterval = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(50);

    // The rest of a turn is left for the piece in progress.
    private static readonly TimeSpan LastStart = TimeSpan.FromMilliseconds(40);

    // Voters may share a turn if they are a minority.
    private readonly int _turns = voters == 4 ? 4 : 3;
    private readonly long _logBytesAtStart = start.Bytes;

    // The snapshot should end before the next is due, and before the log is half full. Compaction would then keep no entries for lagging
    // followers, a standby or historical queries.
    private readonly double _allowedGrowth = 0.75 * Math.Min(options.SnapshotAfterBytes, (options.MaxLogBytes / 2) - start.Bytes);

    private LogSample _recent = start;
    private TimeSpan _busyUntil;

    /// <summary>Returns the delay before the next piece. It is zero in an idle group, and while the log outgrows the snapshot.</summary>
    public TimeSpan DelayAfter(long writtenBytes, LogSample log)
    {
        if (log.LastIndex - _recent.LastIndex is >= BusyEntries and var appended)
        {
            if ((log.Clock - _recent.Clock) / appended <= BusyInterval / BusyEntries)
                _busyUntil = log.Clock + BusyInterval;
            _recent = log;
        }

        // A snapshot that exceeds the previous one has an unknown size, and is assumed to be half done.
        var progress = writtenBytes <= expectedBytes ? (double)writtenBytes / expectedBytes : 0.5;
        if (log.Clock >= _busyUntil || _allowedGrowth <= 0 || log.Bytes - _logBytesAtStart > progress * _allowedGrowth)
            return TimeSpan.Zero;

        // A follower's cluster time advances only with entries, so its own clock continues it.
        var (time, round) = (_recent.ClusterTime + (log.Clock - _recent.Clock), _turns * Turn);
        var sinceOwnTurn = new TimeSpan((time + round - (rank % _turns * Turn)).Ticks % round.Ticks);
        return sinceOwnTurn < LastStart ? TimeSpan.Zero : round - sinceOwnTurn;
    }
}

/// <summary>The state of a member's log at a time on its own clock.</summary>
internal readonly record struct LogSample(TimeSpan Clock, TimeSpan ClusterTime, long LastIndex, long Bytes);
