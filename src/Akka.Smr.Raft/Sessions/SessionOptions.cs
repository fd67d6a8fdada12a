namespace Akka.Smr.Raft.Sessions;

/// <summary>
/// The limits of a group's session table, which deduplicates client commands; unrelated to the lease-like sessions of the coordination
/// package. The limits affect which commands are applied, so all replicas must use the same ones. A group agrees on them through its log.
/// </summary>
public sealed record SessionOptions
{
    private const int MaxReplyBytesLimit = 1 << 30;

    /// <summary>The maximum number of sessions. A full table refuses to open another one.</summary>
    public int MaxSessions { get; init; } = 100_000;

    /// <summary>The maximum distance between a command's sequence number and its client's low-water mark.</summary>
    public int WindowCommands { get; init; } = 1024;

    /// <summary>The cluster time after which a session without commands expires.</summary>
    public TimeSpan ExpireAfter { get; init; } = TimeSpan.FromMinutes(60);

    /// <summary>
    /// The maximum total size of the stored replies of all sessions. Each reply counts as its size plus 128 bytes, and a failure as 4 KiB
    /// regardless of its text. Beyond the limit, the oldest replies are evicted. Their commands are still known to have executed, and a
    /// retry gets that outcome without the reply. At most 1 GiB, because the table is written to snapshots in one piece.
    /// </summary>
    public int MaxReplyBytes { get; init; } = 64 << 20;

    /// <summary>The maximum length of a session name.</summary>
    public int MaxNameBytes { get; init; } = 256;

    /// <summary>
    /// The number of most recently expired or closed session names that are kept. Each takes 16 bytes in every snapshot. A first command is
    /// treated as new if it is retried after its session and this many further named sessions have ended. If this value is at least
    /// <see cref="MaxSessions"/> and sessions are left to expire, a name is kept for at least <see cref="ExpireAfter"/>, because the
    /// session that evicts it must first be opened and expire. Closing sessions evicts names sooner.
    /// </summary>
    public int MaxExpiredNames { get; init; } = 100_000;

    /// <summary>True if <see cref="Validate"/> would succeed.</summary>
    internal bool AreValid =>
        MaxSessions > 0 && WindowCommands > 0 && MaxReplyBytes is > 0 and <= MaxReplyBytesLimit && MaxNameBytes > 0 && MaxExpiredNames > 0
            && ExpireAfter > TimeSpan.Zero;

    /// <summary>Throws <see cref="ArgumentException"/>, naming the option, when a limit is out of its range.</summary>
    public void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxSessions);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(WindowCommands);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxReplyBytes);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(MaxReplyBytes, MaxReplyBytesLimit);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxNameBytes);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxExpiredNames);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ExpireAfter, TimeSpan.Zero);
    }
}
