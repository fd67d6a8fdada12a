namespace Akka.Smr.Simulation.World;

/// <summary>The situations that the seeds of a run must cover together.</summary>
internal enum CoveragePoint : byte
{
    LeaderElected,
    DurableEntriesTruncated,
    LeaderLostInJointConfiguration,
    SnapshotCarriedAcrossLeaders,
    SnapshotInstalled,
    SnapshotFailed,
    SnapshotDamaged,
    RestartedFromSnapshot,
    RetriedAfterExpiry,
    StaleSequence,
    ReplyFromCache,
    ReplyForgotten,
    SessionsFull,
    ReadFromDeposedLeader,
    ReadThroughFollower,
    ReadByQuorumOfTwo,
    ReadByLease,
    VotersRestartedUnderLease,
    DiskWiped,
    LogDiscarded,
    LogDiscardedDuringRepair,
    VotedDuringRepair,
    WipedMemberAddedAgain,
    Crashed,
    AllCrashed,
    Paused,
    DiskStalled,
    WriteFailed,
    WriteFailedButLanded,
    WriteLostInCrash,
    WriteLandedInCrash,
    ClockDrifted,
    LinkCutOneWay,
    Bridged,
    Partitioned,
    OlderLogIsLonger,
    BallotsLate,
    ChangesAskedForAtOnce,
    ChangeSucceeded,
    LeaderRemovedItself,
    LearnerPromoted,
    VoterDemoted,
    WitnessVoted,
    TransferSucceeded,
    TransferAbandoned,
    PeerHinted,
    LeaderWoken,
    FollowerWoken,
    StrayOfAnotherDisk,
    StrayOfAnotherGroup,
    CommandLost,
    CommandRefused,
    Overloaded,
    LogFull,
    HealedIntoCuts,
    HealedWithoutPossibleLeader,
}

/// <summary>Counts how often each situation occurred.</summary>
internal sealed class Coverage
{
    private readonly long[] _counts = new long[Enum.GetValues<CoveragePoint>().Length];

    /// <summary>The number of occurrences of a situation.</summary>
    public long this[CoveragePoint what] => _counts[(int)what];

    /// <summary>Records one occurrence.</summary>
    public void Count(CoveragePoint what) => _counts[(int)what]++;

    /// <summary>Adds the counts of another simulation.</summary>
    public void Add(Coverage other)
    {
        for (var i = 0; i < _counts.Length; i++)
            _counts[i] += other._counts[i];
    }

    /// <summary>Returns the situations that never occurred.</summary>
    public IReadOnlyList<CoveragePoint> Missing() => [.. Enum.GetValues<CoveragePoint>().Where(what => _counts[(int)what] == 0)];

    /// <inheritdoc />
    public override string ToString() => string.Join(", ", Enum.GetValues<CoveragePoint>().Select(what => $"{what} {_counts[(int)what]}"));
}
