using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft;

/// <summary>
/// A state machine that has diverged from the results in the log. The member still votes and stores entries, so the group keeps its quorum.
/// It applies nothing, takes no snapshot and does not campaign until a leader's snapshot has replaced its state.
/// </summary>
internal sealed partial class RaftState
{
    // The snapshot that replaces the diverged state once the record that refers to it is durable.
    private TransferId? _replacement;
    private bool _wantsReplacement;

    /// <summary>True if the state machine has diverged.</summary>
    public bool IsDiverged { get; private set; }

    /// <summary>True if the snapshot in progress cannot be completed until more entries have arrived.</summary>
    public bool SnapshotAwaitsEntries => TakingSnapshot is not null && TakingSnapshot == AwaitsEntriesAt;

    /// <summary>The lowest index of a snapshot that can replace the diverged state; zero if no snapshot is wanted.</summary>
    public LogIndex WantedSnapshot => _wantsReplacement && _replacement is null ? ApplyIssued : LogIndex.Zero;

    private LogIndex? AwaitsEntriesAt { get; set; }

    /// <summary>Records that the snapshot in progress needs later entries.</summary>
    public void OnSnapshotAwaitsEntries() => AwaitsEntriesAt = TakingSnapshot;

    /// <summary>Records the divergence. Returns false if it concerns a state that a snapshot is already replacing.</summary>
    public bool TryDiverge()
    {
        if (Installing is not null || Kind != Membership.MemberKind.Full)
            return false;
        (IsDiverged, TakingSnapshot) = (true, null);
        return true;
    }

    /// <summary>Starts to ask the leader for a snapshot, if the state has diverged.</summary>
    public void RequestReplacement() => _wantsReplacement = IsDiverged;

    /// <summary>
    /// True if this snapshot is wanted although the log covers it. It must not precede the issued entries, which are never issued again.
    /// </summary>
    public bool IsReplacement(SnapshotMeta meta) =>
        WantedSnapshot > LogIndex.Zero && meta.Id.Index >= WantedSnapshot && meta.Id.Index > SavedUpTo;

    /// <summary>Replaces the diverged state with a staged snapshot. The log is kept, because its entries have been acknowledged.</summary>
    public void Replace(SnapshotMeta meta)
    {
        _replacement = meta.Transfer;
        Storage.Add(meta);
    }

    /// <summary>Records that entries of this version were in the log before it was compacted.</summary>
    public void OnVersionUsed(int version) => VersionSeen = Math.Max(VersionSeen, version);

    private void EndDivergence() => (IsDiverged, _wantsReplacement, _replacement) = (false, false, null);

    private int EncodeDivergence() =>
        (IsDiverged ? 1 : 0) + (_wantsReplacement ? 2 : 0) + (_replacement is null ? 0 : 4) + (SnapshotAwaitsEntries ? 8 : 0);
}
