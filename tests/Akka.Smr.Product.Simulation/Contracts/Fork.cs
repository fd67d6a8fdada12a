namespace Akka.Smr.Product.Simulation.Contracts;

/// <summary>The ways in which an operator starts a new history.</summary>
internal enum ForkKind
{
    Restore,
    Recovery,
    Promotion,
}

/// <summary>
/// A loss that an operator has accepted, with what the product has reported about it. A write that one fork has lost never returns: a
/// backup is restored, once or several times, only if no other kind of fork has followed it.
/// </summary>
internal sealed class Fork(ForkKind kind, TimeSpan startedAt)
{
    public ForkKind Kind => kind;

    /// <summary>Every reply before this time came from the old history.</summary>
    public TimeSpan StartedAt => startedAt;

    /// <summary>Every write or linearizable read that is sent after this time reaches the new history. Null while unfinished.</summary>
    public TimeSpan? EndedAt { get; set; }

    /// <summary>The fork that this one continues, if its losses could not be judged in between; otherwise null.</summary>
    public Fork? Previous { get; set; }

    /// <summary>The next revision that the operator gives, because an earlier fork's clock was further ahead; zero for none.</summary>
    public long Revision { get; set; }

    /// <summary>True for a promotion that was repeated, or is that of a halted site. It supersedes nodes that are down.</summary>
    public bool MayMissNodes { get; set; }

    /// <summary>True if regions were restored from separate files. Their resume compares calls, but not a subscriber's commands.</summary>
    public bool HasSeveralCuts { get; set; }

    /// <summary>
    /// The fork loses no write that was acknowledged before this time: the call of the backup, the reported cut, or the last time at which
    /// the survivors of a recovery had everything.
    /// </summary>
    public TimeSpan KeptBefore { get; set; }

    /// <summary>The fork keeps no write that was sent after this time; null if it promises nothing of the kind.</summary>
    public TimeSpan? LostAfter { get; set; }

    /// <summary>
    /// The reported end of the kept log of each group that has forked, such as "journal" or the shard "orders.2". The term is
    /// <see cref="long.MaxValue"/> if the report has none. A recovery does not list the groups that stayed intact.
    /// </summary>
    public Dictionary<string, (long Index, long Term)> Kept { get; } = [];

    /// <summary>
    /// The parts for which the operator has accepted more than the loss of the last writes: lost shards, slices in doubt, partial
    /// transactions or an inconsistent cut. Any earlier write to them may be missing.
    /// </summary>
    public HashSet<string> Damaged { get; } = [];

    /// <summary>The groups whose older events the report says may be lost, because a standby had not copied them yet.</summary>
    public HashSet<string> MayLackEvents { get; } = [];
}
