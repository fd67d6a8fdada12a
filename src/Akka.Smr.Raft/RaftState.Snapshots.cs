using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft;

/// <summary>Applying entries, taking snapshots and compacting the log: the state that trails the commit index.</summary>
internal sealed partial class RaftState
{
    // The maximum number of times that the backoff after a failed snapshot is doubled.
    private const int MaxBackoffDoublings = 5;

    /// <summary>The index of the snapshot that was requested from the host, or null.</summary>
    public LogIndex? TakingSnapshot { get; private set; }

    /// <summary>True if the next snapshot is to be taken without waiting for a threshold.</summary>
    public bool IsSnapshotRequested { get; private set; }

    /// <summary>
    /// True if the latest snapshot cannot be read. It is not sent to followers, and another one is due even if there is nothing new to
    /// save.
    /// </summary>
    public bool IsSnapshotCorrupt { get; private set; }

    /// <summary>True if an optional snapshot is to be taken, unless a required one comes first.</summary>
    private bool IsOptionalSnapshotRequested { get; set; }

    /// <summary>True if the snapshot that was last requested from the host is optional. Its failure delays no required one.</summary>
    private bool WasSnapshotOptional { get; set; }

    /// <summary>The applied index at the last failed snapshot. The next attempt waits for more entries or for the backoff.</summary>
    private LogIndex SnapshotFailedAt { get; set; }

    /// <summary>The end of the backoff after a failed snapshot.</summary>
    private TimeSpan SnapshotRetryAt { get; set; }

    /// <summary>The number of consecutive failed snapshots.</summary>
    private int SnapshotFailures { get; set; }

    /// <summary>
    /// True if the next snapshot must wait. A single failure may be a transient error of the store. A persistent one, such as a state that
    /// cannot be deserialized, would otherwise cost a full snapshot for every entry.
    /// </summary>
    private bool IsSnapshotBackingOff => (SnapshotFailures > 1 || ApplyIssued <= SnapshotFailedAt) && Now.Monotonic < SnapshotRetryAt;

    /// <summary>True if a command or append was refused because the log is at its size limit.</summary>
    private bool NeedsLogSpace { get; set; }

    /// <summary>The highest index up to which the log may be compacted. A leader sets it for its snapshot transfers in progress.</summary>
    public LogIndex? PinnedAt { get; set; }

    /// <summary>The index of the snapshot that the state machine was last told to install, or null once it has done so.</summary>
    public LogIndex? Installing { get; private set; }

    /// <summary>True if the compaction effect is deferred because the state machine may still have to read an older snapshot.</summary>
    private bool IsCompactionDeferred { get; set; }

    /// <summary>The cluster time of the last compacted entry.</summary>
    public long ClusterTimeAtBase { get; private set; }

    /// <summary>The size of the retained entries that the snapshot covers.</summary>
    private long TrailingBytes { get; set; }

    /// <summary>Issues the committed and locally durable entries to the state machine, as far as it keeps up (§10.2.1).</summary>
    /// <param name="dequeueWaiters">On a leader, dequeues the waiters of the entries from an index on.</param>
    public void IssueApplies(Func<LogIndex, int, ReadOnlyMemory<long>>? dequeueWaiters = null)
    {
        var limit = LogIndex.Min(Commit, Storage.Durable);
        if (limit <= ApplyIssued || ApplyIssued < Log.Base.Index || IsDiverged)
            return;
        if (Kind == MemberKind.Witness)
        {
            ApplyIssued = limit;
            Applied = limit;
            return;
        }

        limit = LogIndex.Min(limit, new LogIndex(Applied.Value + Options.MaxApplyingEntries));
        while (ApplyIssued < limit)
        {
            var entries = Log.Slice(ApplyIssued.Next, limit, LogSegment.Capacity, long.MaxValue);
            Effects.Add(Effect.Apply(entries, dequeueWaiters?.Invoke(ApplyIssued.Next, entries.Length) ?? default));
            ApplyIssued = new LogIndex(ApplyIssued.Value + entries.Length);
        }
    }

    /// <summary>Records that the state machine has applied the log up to an index.</summary>
    public void OnApplied(LogIndex index)
    {
        if (index > ApplyIssued)
            throw new InvariantException($"Index {index} was reported as applied, but entries were issued only up to {ApplyIssued}.");
        Applied = LogIndex.Max(Applied, index);
        if (index < Installing)
            return;
        Installing = null;
        if (IsCompactionDeferred)
            IssueCompaction();
    }

    /// <summary>
    /// True if a new snapshot would contain more than the last one. A member that joined through the log alone has no snapshot at first. It
    /// can take one once it has applied a configuration, because no entry contains the configuration before that.
    /// </summary>
    public bool HasUnsavedEntries =>
        ApplyIssued > SavedUpTo && ApplyIssued >= Log.Base.Index
            && (Snapshot is not null || Configurations.AsOf(ApplyIssued).Configuration is not null);

    private LogIndex SavedUpTo => Snapshot?.Id.Index ?? LogIndex.Zero;

    /// <summary>Requests a snapshot when the log after the last one has grown enough (§5.1).</summary>
    public void ConsiderSnapshot()
    {
        if (TakingSnapshot is not null || !(HasUnsavedEntries || IsSnapshotCorrupt) || (IsSnapshotBackingOff && !WasSnapshotOptional))
            return;
        if (IsDiverged)
            return;
        var isOptional = !IsSnapshotRequested && !IsSnapshotCorrupt && ApplyIssued.Value - SavedUpTo.Value < Options.SnapshotAfterEntries
            && Log.Bytes - TrailingBytes < Options.SnapshotAfterBytes;
        if (isOptional && (!IsOptionalSnapshotRequested || IsSnapshotBackingOff))
            return;

        IsSnapshotRequested = false;
        (IsOptionalSnapshotRequested, WasSnapshotOptional) = (false, isOptional);
        var meta = DescribeSnapshot(ApplyIssued);
        if (Kind == MemberKind.Witness)
        {
            // A witness has no state to save: its snapshot consists of this record only.
            TakingSnapshot = meta.Id.Index;
            Storage.Add(meta);
            return;
        }

        TakingSnapshot = meta.Id.Index;
        Effects.Add(Effect.TakeSnapshot(meta, isOptional));
    }

    /// <summary>Requests a snapshot, provided there are entries that neither the last snapshot nor the one in progress covers.</summary>
    public void RequestSnapshot()
    {
        if (HasUnsavedEntries && ApplyIssued > (TakingSnapshot ?? LogIndex.Zero))
            IsSnapshotRequested = true;
    }

    /// <summary>Like <see cref="RequestSnapshot"/>, for a snapshot that the host may decline.</summary>
    public void RequestOptionalSnapshot() =>
        IsOptionalSnapshotRequested |= HasUnsavedEntries && ApplyIssued > (TakingSnapshot ?? LogIndex.Zero);

    /// <summary>
    /// Records that a snapshot cannot be read. If it is the latest one, a replacement is needed; a snapshot in progress will do.
    /// </summary>
    public void OnSnapshotCorrupt(TransferId transfer)
    {
        if (Snapshot?.Transfer == transfer)
            IsSnapshotCorrupt = true;
    }

    /// <summary>
    /// Frees log space after a refusal at the size limit. Entries that the last snapshot covers are discarded at once, even during snapshot
    /// transfers: writers take precedence over one follower, which is offered a newer snapshot. If that is not enough, a snapshot is
    /// requested regardless of the thresholds.
    /// </summary>
    public void FreeLogSpace()
    {
        NeedsLogSpace = true;
        if (CompactLog())
            RecountTrailingBytes();
        if (Log.Bytes > Options.MaxLogBytes / 2 && TakingSnapshot is null)
            RequestSnapshot();
    }

    /// <summary>Adds a requested snapshot, which is now durable, to the next record.</summary>
    public void AddSnapshot(SnapshotMeta meta)
    {
        if (meta.Id.Index == TakingSnapshot && (meta.Id.Index > SavedUpTo || IsSnapshotCorrupt) && Log.Contains(meta.Id))
            Storage.Add(meta);
        else
            TakingSnapshot = null;
    }

    /// <summary>
    /// Records that the requested snapshot failed. The next one is requested when there is more to save, or after a backoff. After
    /// consecutive failures only the backoff applies, and it doubles each time.
    /// </summary>
    public void OnSnapshotFailed()
    {
        TakingSnapshot = null;
        SnapshotFailedAt = ApplyIssued;

        // Without a backoff, a store that fails immediately would be retried on every step.
        SnapshotRetryAt = Now.Monotonic + (Options.ElectionTimeoutMax * (1 << Math.Min(SnapshotFailures, MaxBackoffDoublings)));
        SnapshotFailures++;
        if (NeedsLogSpace)
            IsSnapshotRequested = true;
    }

    /// <summary>Replaces the log with a snapshot whose last entry it does not contain (§5.3).</summary>
    public void InstallSnapshot(SnapshotMeta meta)
    {
        var committed = Commit;
        Log.Reset(meta.Id, meta.Lineage);
        ClusterTimeAtBase = meta.ClusterTimeTicks;
        Configurations.Reset(meta.Configuration, meta.ConfigurationIndex);
        Storage.Replace(meta, committed);
        Commit = meta.Id.Index;
        TakingSnapshot = null;
        TrailingBytes = 0;
        Effects.Add(Effect.ConfigurationInForce(meta.Configuration, meta.ConfigurationIndex));
    }

    /// <summary>
    /// Handles a durable record that refers to a snapshot: the state machine may now install it, and the log may be compacted.
    /// </summary>
    public void OnSnapshotDurable(SnapshotMeta meta)
    {
        Snapshot = meta;
        IsSnapshotCorrupt = false;
        SnapshotFailures = 0;
        if (meta.Id.Index > ApplyIssued || meta.Transfer == _replacement)
        {
            EndDivergence();
            ApplyIssued = meta.Id.Index;
            if (Kind == MemberKind.Witness)
                Applied = meta.Id.Index;
            else
                IssueInstall(meta);
        }

        if (TakingSnapshot <= meta.Id.Index)
            TakingSnapshot = null;
        CompactLog();
        RecountTrailingBytes();
        IssueCompaction();
    }

    /// <summary>
    /// Discards the entries that a durable snapshot covers, except for a tail for followers that lag slightly and the entries that a
    /// transfer in progress will need. Returns true if any entry was discarded.
    /// </summary>
    private bool CompactLog()
    {
        var target = SavedUpTo;
        if (target <= Log.Base.Index || target > Log.Last.Index)
            return false;
        if (Log.Bytes <= Options.MaxLogBytes / 2)
            target = StartOfTail(target);
        if (PinnedAt is { } pinned && !NeedsLogSpace)
            target = LogIndex.Min(target, pinned);
        target = RetainForStandby(target);
        if (target <= Log.Base.Index)
            return false;

        ClusterTimeAtBase = Log[target].ClusterTimeTicks;
        Log.CompactTo(target);
        Configurations.CompactTo(SavedUpTo);
        NeedsLogSpace = false;
        return true;
    }

    /// <summary>
    /// Returns the index after which the retained tail starts. The tail is limited in bytes as well as in entries, because entries may be
    /// large.
    /// </summary>
    private LogIndex StartOfTail(LogIndex saved)
    {
        var start = saved;
        var minIndex = Math.Max(Log.Base.Index.Value, saved.Value - Options.TrailingEntries);
        for (var room = Options.TrailingBytes; start.Value > minIndex; start = start.Previous)
        {
            room -= Log[start].Size;
            if (room < 0)
                break;
        }

        return start;
    }

    private void RecountTrailingBytes()
    {
        TrailingBytes = 0;
        for (var index = Log.Base.Index.Next; index <= SavedUpTo; index = index.Next)
            TrailingBytes += Log[index].Size;
    }

    /// <summary>Tells the state machine to install a snapshot that a durable record refers to.</summary>
    public void IssueInstall(SnapshotMeta meta)
    {
        Installing = meta.Id.Index;
        Effects.Add(Effect.InstallSnapshot(meta));
    }

    private void IssueCompaction()
    {
        if (Snapshot is not { Id.Index.Value: > 0 } snapshot)
            return;
        IsCompactionDeferred = Installing is not null;
        if (!IsCompactionDeferred)
            Effects.Add(Effect.Compact(snapshot.Id.Index));
    }

    /// <summary>Returns the metadata of a snapshot at an index, without length and digest.</summary>
    private SnapshotMeta DescribeSnapshot(LogIndex index)
    {
        // Retake the last snapshot from its own metadata. Its entry may no longer be in any log, and nothing newer may be committed until a
        // follower has the snapshot.
        if (index == SavedUpTo)
            return Snapshot! with { Creator = Self.Storage, Length = 0, Digest = 0 };

        var (configurationIndex, configuration) = Configurations.AsOf(index);
        var entry = Log[index];
        return new SnapshotMeta(
            Group, entry.Id, configuration ?? throw new InvariantException($"No configuration is known as of {index}."), configurationIndex,
            entry.ClusterTimeTicks, Self.Storage, 0, 0)
        {
            Lineage = Log.Lineage.UpTo(index).CompactedTo(index),
        };
    }
}
