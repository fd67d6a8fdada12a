using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Observability;

/// <summary>The metrics of one group's replica or proxy on one node. The actor writes them, and listeners of the meter read them.</summary>
internal sealed class GroupMetrics(string group, string node, string? owner = null) : IDisposable
{
    private long _role;
    private long _term;
    private long _commitIndex;
    private long _appliedIndex;
    private long _lastLogIndex;
    private long _pending;
    private long _fault;

    public KeyValuePair<string, object?> GroupTag { get; } = new("smr.group", group);

    public KeyValuePair<string, object?> NodeTag { get; } = new("smr.node", node);

    /// <summary>The group's region, or its own name outside regions.</summary>
    public KeyValuePair<string, object?> OwnerTag { get; } = new("smr.owner", owner ?? group);

    public ReplicaRole Role
    {
        get => (ReplicaRole)Volatile.Read(ref _role);
        set => Volatile.Write(ref _role, (long)value);
    }

    public long Term
    {
        get => Volatile.Read(ref _term);
        set => Volatile.Write(ref _term, value);
    }

    public long CommitIndex
    {
        get => Volatile.Read(ref _commitIndex);
        set => Volatile.Write(ref _commitIndex, value);
    }

    public long AppliedIndex
    {
        get => Volatile.Read(ref _appliedIndex);
        set => Volatile.Write(ref _appliedIndex, value);
    }

    public long LastLogIndex
    {
        get => Volatile.Read(ref _lastLogIndex);
        set => Volatile.Write(ref _lastLogIndex, value);
    }

    /// <summary>The size of the retained log entries, in bytes.</summary>
    public long LogBytes
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>True if the replica knows a leader.</summary>
    public bool HasLeader
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The number of stored idempotency keys.</summary>
    public long IdempotencyKeys
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>See <see cref="GroupStatus.FeatureLevel"/>.</summary>
    public int FeatureLevel { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The number of voters in the configuration.</summary>
    public long Voters
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>On the leader: the number of members that do not respond.</summary>
    public long UnreachableMembers
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The number of published events that must be fetched from other replicas.</summary>
    public long MissingEvents
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The state of the feed; null until an event is published or a subscription is created.</summary>
    public FeedState? Feed
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>See <see cref="GroupStatus.IsScheduledWorkSuspended"/>.</summary>
    public bool IsWorkSuspended
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>On the leader, the number of effects without a result.</summary>
    public int PendingEffects
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>See <see cref="GroupStatus.SetAsideTimers"/>.</summary>
    public int SetAsideTimers
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>See <see cref="GroupStatus.SetAsideResults"/>.</summary>
    public int SetAsideResults
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Lists the kinds of problem that leave the replica in service. It is called on a listener's thread.</summary>
    public Func<IEnumerable<string>> Warnings
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = static () => [];

    /// <summary>Reads the values of the replica's storage; null for a proxy. It is called on a listener's thread.</summary>
    public Func<StorageMetrics>? Storage { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The lag of a standby replica; null for a member.</summary>
    public StandbyLag? Standby
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The replica's current fault.</summary>
    public ReplicaFault Fault
    {
        get => (ReplicaFault)Volatile.Read(ref _fault);
        set => Volatile.Write(ref _fault, (long)value);
    }

    /// <summary>The number of pending requests in the proxy.</summary>
    public long Pending
    {
        get => Volatile.Read(ref _pending);
        set => Volatile.Write(ref _pending, value);
    }

    /// <summary>Records that the proxy has completed a request.</summary>
    public void RequestCompleted(bool isQuery, SmrOutcome outcome, SmrRejection rejection, TimeSpan duration)
    {
        if (SmrMetrics.RequestDuration.Enabled)
            SmrMetrics.RequestDuration.Record(duration.TotalSeconds, GroupTag, NodeTag, KindTag(isQuery));
        if (!SmrMetrics.Requests.Enabled)
            return;
        var outcomeTag = new KeyValuePair<string, object?>("smr.outcome", Name(outcome));
        if (outcome == SmrOutcome.Rejected)
            SmrMetrics.Requests.Add(1, [GroupTag, NodeTag, KindTag(isQuery), outcomeTag, new("smr.reason", rejection.ToString())]);
        else
            SmrMetrics.Requests.Add(1, [GroupTag, NodeTag, KindTag(isQuery), outcomeTag]);
    }

    /// <summary>Records that the proxy has sent a batch.</summary>
    public void BatchSent()
    {
        if (SmrMetrics.Batches.Enabled)
            SmrMetrics.Batches.Add(1, GroupTag, NodeTag);
    }

    /// <summary>Records the size and latency of a journal write.</summary>
    public void RecordWritten(long bytes, TimeSpan duration)
    {
        if (SmrMetrics.JournalWrites.Enabled)
            SmrMetrics.JournalWrites.Add(1, GroupTag, NodeTag);
        if (SmrMetrics.JournalBytes.Enabled)
            SmrMetrics.JournalBytes.Add(bytes, GroupTag, NodeTag);
        if (SmrMetrics.JournalDuration.Enabled)
            SmrMetrics.JournalDuration.Record(duration.TotalSeconds, GroupTag, NodeTag);
    }

    /// <summary>Records the size of entries sent to another member.</summary>
    public void Replicated(long bytes)
    {
        if (SmrMetrics.ReplicationBytes.Enabled)
            SmrMetrics.ReplicationBytes.Add(bytes, GroupTag, NodeTag);
    }

    /// <summary>Records timers and results of effects that were lost because their handlers threw.</summary>
    public void WorkLost(int count)
    {
        if (count > 0 && SmrMetrics.LostWork.Enabled)
            SmrMetrics.LostWork.Add(count, GroupTag, NodeTag);
    }

    /// <summary>Records that the replica has started an election.</summary>
    public void ElectionStarted()
    {
        if (SmrMetrics.Elections.Enabled)
            SmrMetrics.Elections.Add(1, GroupTag, NodeTag);
    }

    /// <summary>Records that the replica has learned of a new leader.</summary>
    public void LeaderChanged()
    {
        if (SmrMetrics.LeaderChanges.Enabled)
            SmrMetrics.LeaderChanges.Add(1, GroupTag, NodeTag);
    }

    /// <summary>Records the size and duration of a snapshot that this replica has taken and stored.</summary>
    public void SnapshotTaken(long bytes, TimeSpan duration)
    {
        if (SmrMetrics.Snapshots.Enabled)
            SmrMetrics.Snapshots.Add(1, GroupTag, NodeTag);
        if (SmrMetrics.SnapshotBytes.Enabled)
            SmrMetrics.SnapshotBytes.Add(bytes, GroupTag, NodeTag);
        if (SmrMetrics.SnapshotDuration.Enabled)
            SmrMetrics.SnapshotDuration.Record(duration.TotalSeconds, GroupTag, NodeTag);
    }

    /// <summary>Records that this replica has received a snapshot from the leader.</summary>
    public void SnapshotInstalled()
    {
        if (SmrMetrics.SnapshotInstalls.Enabled)
            SmrMetrics.SnapshotInstalls.Add(1, GroupTag, NodeTag);
    }

    /// <summary>Records a dropped message.</summary>
    /// <param name="reason">One of a small set of constant strings.</param>
    public void Drop(string reason)
    {
        if (SmrMetrics.Dropped.Enabled)
            SmrMetrics.Dropped.Add(1, GroupTag, NodeTag, new KeyValuePair<string, object?>("smr.reason", reason));
    }

    /// <inheritdoc />
    public void Dispose() => SmrMetrics.Unregister(this);

    private static KeyValuePair<string, object?> KindTag(bool isQuery) => new("smr.kind", isQuery ? "query" : "command");

    /// <summary>The value of the tag <c>smr.outcome</c> of a measurement.</summary>
    public static string Name(SmrOutcome outcome) => outcome switch
    {
        SmrOutcome.Done => "done",
        SmrOutcome.Failed => "failed",
        SmrOutcome.Rejected => "rejected",
        _ => "unknown",
    };
}

/// <summary>The lag of a standby replica. The time keeps growing without any report.</summary>
/// <param name="Entries">The entries that it has yet to apply.</param>
/// <param name="CurrentAt">The last time at which it lacked nothing, or at which it started if it has never been current.</param>
/// <param name="Clock">The clock of that time.</param>
internal sealed record StandbyLag(long Entries, TimeSpan CurrentAt, Actor.ITimeProvider Clock)
{
    public double Seconds => Math.Max(0, (Clock.MonotonicClock - CurrentAt).TotalSeconds);
}

/// <summary>The Raft role, as the value of the role gauge.</summary>
internal enum ReplicaRole
{
    None = 0,
    Follower = 1,
    PreCandidate = 2,
    Candidate = 3,
    Leader = 4,
}
