namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// The wait of new commands for a quorum's confirmation. All signatures share it, because a member that loads a large state stores entries
/// long before it can confirm any.
/// </summary>
/// <param name="Since">The time since which new commands have lacked a quorum; null if the last ones had one.</param>
/// <param name="CheckedAt">The time of the last check of a new command.</param>
internal readonly record struct QuorumWait(TimeSpan? Since, TimeSpan CheckedAt)
{
    // After this many limits without a new command, the next one waits again.
    private const int LimitsInPause = 10;

    /// <summary>Returns true if a new command that lacks a quorum should wait for one.</summary>
    public bool IsOpen(TimeSpan now, TimeSpan limit) => now - StartAt(now, limit) < limit;

    /// <summary>Records whether the pending new commands lack a quorum.</summary>
    public QuorumWait Checked(bool lacksQuorum, TimeSpan now, TimeSpan limit) => new(lacksQuorum ? StartAt(now, limit) : null, now);

    private TimeSpan StartAt(TimeSpan now, TimeSpan limit) => Since is { } since && now - CheckedAt < LimitsInPause * limit ? since : now;
}
