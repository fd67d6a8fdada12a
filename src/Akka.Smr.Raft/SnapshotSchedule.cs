using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft;

/// <summary>Decides when the member takes a snapshot (§5.1), and tracks the one in progress.</summary>
internal sealed class SnapshotSchedule(RaftState state)
{
    // The maximum number of times that the backoff after a failed snapshot is doubled.
    private const int MaxBackoffDoublings = 5;

    private RaftState _state = state;

    // The size from Input.SnapshotThresholdChanged, and its maximum since the last snapshot. Like the options, they are not encoded.
    private long _threshold;
    private long _peakThreshold;

    /// <summary>The index of the snapshot that was requested from the host, or null.</summary>
    public LogIndex? InProgressAt { get; private set; }

    /// <summary>True if the next snapshot is to be taken without waiting for a threshold.</summary>
    public bool IsRequested { get; private set; }

    /// <summary>
    /// True if the latest snapshot cannot be read. It is not sent to followers, and another one is due even if there is nothing new to
    /// save.
    /// </summary>
    public bool IsLatestCorrupt { get; private set; }

    /// <summary>True if the snapshot in progress cannot be completed until more entries have arrived.</summary>
    public bool AwaitsEntries => InProgressAt is not null && InProgressAt == AwaitsEntriesAt;

    /// <summary>
    /// True if a new snapshot would contain more than the last one. A member that joined through the log alone has no snapshot at first. It
    /// can take one once it has applied a configuration, because no entry contains the configuration before that.
    /// </summary>
    public bool HasUnsavedEntries =>
        Issued > _state.SavedUpTo && Issued >= Log.Base.Index
            && (_state.Snapshot is not null || _state.Configurations.AsOf(Issued).Configuration is not null);

    /// <inheritdoc cref="RaftReplica.IsSnapshotAwaited" />
    public bool IsAwaited => AwaitedUpTo > _state.SavedUpTo || IsLatestCorrupt || UnsavedBytes > LogShare;

    /// <summary>The size from <see cref="Input.LogShareChanged"/>. Like the options, it is not encoded.</summary>
    public long LogShare { get; set; } = long.MaxValue;

    /// <inheritdoc cref="RaftReplica.SnapshotAfterBytes" />
    public long AfterBytes => Math.Max(Options.SnapshotAfterBytes, _threshold);

    /// <inheritdoc cref="RaftReplica.MaxLogBytes" />
    public long MaxLogBytes => _peakThreshold > Options.SnapshotAfterBytes
        ? (long)((double)Options.MaxLogBytes / Options.SnapshotAfterBytes * _peakThreshold)
        : Options.MaxLogBytes;

    /// <inheritdoc cref="RaftReplica.IsSnapshotLagging" />
    public bool IsLagging => InProgressAt is not null && UnsavedBytes / 2 > LogShare;

    /// <summary>
    /// True if the log exceeds a limit at which a follower accepts no entries. The leader refuses commands earlier, so this affects a
    /// follower that has slower storage or less memory.
    /// </summary>
    public bool IsLogFull => Log.Bytes > MaxLogBytes || (IsLagging && UnsavedBytes / 3 > LogShare);

    private long UnsavedBytes => Log.Bytes - _state.Compaction.TrailingBytes;

    // No rule of the protocol reads this, so it is not encoded.
    private LogIndex AwaitedUpTo { get; set; }

    private LogIndex? AwaitsEntriesAt { get; set; }

    /// <summary>True if an optional snapshot is to be taken, unless a required one comes first.</summary>
    private bool IsOptionalRequested { get; set; }

    /// <summary>True if the snapshot that was last requested from the host is optional. Its failure delays no required one.</summary>
    private bool WasOptional { get; set; }

    /// <summary>The applied index at the last failed snapshot. The next attempt waits for more entries or for the backoff.</summary>
    private LogIndex FailedAt { get; set; }

    /// <summary>The end of the backoff after a failed snapshot.</summary>
    private TimeSpan RetryAt { get; set; }

    /// <summary>The number of consecutive failed snapshots.</summary>
    private int Failures { get; set; }

    /// <summary>
    /// True if the next snapshot must wait. A single failure may be a transient error of the store. A persistent one, such as a state that
    /// cannot be deserialized, would otherwise cost a full snapshot for every entry.
    /// </summary>
    private bool IsBackingOff => (Failures > 1 || Issued <= FailedAt) && _state.Now.Monotonic < RetryAt;

    private RaftLog Log => _state.Log;

    private RaftOptions Options => _state.Options;

    private LogIndex Issued => _state.Machine.Issued;

    /// <summary>Requests a snapshot when the log after the last one has grown enough (§5.1).</summary>
    public void TakeIfDue()
    {
        if (InProgressAt is not null || !(HasUnsavedEntries || IsLatestCorrupt) || (IsBackingOff && !WasOptional))
            return;
        if (_state.Divergence.IsDiverged)
            return;
        var isOptional = !IsRequested && !IsLatestCorrupt && Issued.Value - _state.SavedUpTo.Value < Options.SnapshotAfterEntries
            && UnsavedBytes < Math.Min(AfterBytes, LogShare);
        if (isOptional && (!IsOptionalRequested || IsBackingOff))
            return;

        IsRequested = false;
        (IsOptionalRequested, WasOptional) = (false, isOptional);
        var meta = DescribeSnapshot(Issued);
        if (_state.Kind == MemberKind.Witness)
        {
            // A witness has no state to save: its snapshot consists of this record only.
            InProgressAt = meta.Id.Index;
            _state.Storage.Add(meta);
            return;
        }

        InProgressAt = meta.Id.Index;
        _state.Effects.Add(Effect.TakeSnapshot(meta, isOptional));
    }

    /// <summary>Requests a snapshot, provided there are entries that neither the last snapshot nor the one in progress covers.</summary>
    public void Request()
    {
        AwaitedUpTo = Issued;
        RequestPaced();
    }

    /// <summary>Like <see cref="Request"/>, for a snapshot that the host may delay.</summary>
    public void RequestPaced() => IsRequested |= HasUnsavedEntries && Issued > (InProgressAt ?? LogIndex.Zero);

    /// <summary>Like <see cref="Request"/>, for a snapshot that nothing waits for. Any snapshot in progress will do.</summary>
    public void RequestRoutine() => IsRequested |= HasUnsavedEntries && InProgressAt is null;

    /// <summary>Like <see cref="Request"/>, for a snapshot that the host may decline.</summary>
    public void RequestOptional()
    {
        AwaitedUpTo = Issued;
        IsOptionalRequested |= HasUnsavedEntries && Issued > (InProgressAt ?? LogIndex.Zero);
    }

    /// <summary>
    /// Records that a snapshot cannot be read. If it is the latest one, a replacement is needed; a snapshot in progress will do.
    /// </summary>
    public void OnCorrupt(TransferId transfer)
    {
        if (_state.Snapshot?.Transfer == transfer)
            IsLatestCorrupt = true;
    }

    /// <inheritdoc cref="Input.SnapshotThresholdChanged" />
    public void ChangeThreshold(long bytes)
    {
        _threshold = bytes;
        _peakThreshold = Math.Max(_peakThreshold, bytes);
    }

    /// <summary>Records that the snapshot in progress needs later entries.</summary>
    public void OnAwaitsEntries() => AwaitsEntriesAt = InProgressAt;

    /// <summary>Adds a requested snapshot, which is now durable, to the next record.</summary>
    public void OnTaken(SnapshotMeta meta)
    {
        if (meta.Id.Index == InProgressAt && (meta.Id.Index > _state.SavedUpTo || IsLatestCorrupt) && Log.Contains(meta.Id))
            _state.Storage.Add(meta);
        else
            InProgressAt = null;
    }

    /// <summary>
    /// Records that the requested snapshot failed. The next one is requested when there is more to save, or after a backoff. After
    /// consecutive failures only the backoff applies, and it doubles each time.
    /// </summary>
    public void OnFailed()
    {
        InProgressAt = null;
        FailedAt = Issued;

        // Without a backoff, a store that fails immediately would be retried on every step.
        RetryAt = _state.Now.Monotonic + (Options.ElectionTimeoutMax * (1 << Math.Min(Failures, MaxBackoffDoublings)));
        Failures++;
        if (_state.Compaction.NeedsLogSpace)
            IsRequested = true;
    }

    /// <summary>Records that a durable record refers to a snapshot, which this member has taken or received.</summary>
    public void OnDurable(LogIndex index)
    {
        IsLatestCorrupt = false;
        Failures = 0;
        _peakThreshold = _threshold;
        if (InProgressAt <= index)
            InProgressAt = null;
    }

    /// <summary>Forgets the snapshot in progress, because its state is no longer valid.</summary>
    public void Abandon() => InProgressAt = null;

    public SnapshotSchedule Clone(RaftState into)
    {
        var clone = (SnapshotSchedule)MemberwiseClone();
        clone._state = into;
        return clone;
    }

    public void Encode(IStateWriter writer)
    {
        writer.Write(InProgressAt?.Value ?? -1);
        writer.Write(
            (IsRequested ? 1 : 0) + (AwaitsEntries ? 2 : 0) + (IsBackingOff ? 4 : 0) + (Failures > 0 ? 8 : 0) + (IsLatestCorrupt ? 16 : 0)
                + (IsOptionalRequested ? 32 : 0) + (WasOptional ? 64 : 0));
    }

    /// <summary>Returns the metadata of a snapshot at an index, without length and digest.</summary>
    private SnapshotMeta DescribeSnapshot(LogIndex index)
    {
        // Retake the last snapshot from its own metadata. Its entry may no longer be in any log, and nothing newer may be committed until a
        // follower has the snapshot.
        if (index == _state.SavedUpTo)
            return _state.Snapshot! with { Creator = _state.Self.Storage, Length = 0, Digest = 0 };

        var (configurationIndex, configuration) = _state.Configurations.AsOf(index);
        var entry = Log[index];
        return new SnapshotMeta(
            _state.Group, entry.Id, configuration ?? throw new InvariantException($"No configuration is known as of {index}."),
            configurationIndex, entry.ClusterTimeTicks, _state.Self.Storage, 0, 0)
        {
            Lineage = Log.Lineage.UpTo(index).CompactedTo(index),
        };
    }
}
