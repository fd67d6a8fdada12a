using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft;

/// <summary>
/// Tracks a state machine that has diverged from the results in the log. The member still votes and stores entries, so the group keeps its
/// quorum. It applies nothing, takes no snapshot and does not campaign until a leader's snapshot has replaced its state.
/// </summary>
internal sealed class Divergence(RaftState state)
{
    private RaftState _state = state;

    // The snapshot that replaces the diverged state once the record that refers to it is durable.
    private TransferId? _replacement;
    private bool _wantsReplacement;

    /// <summary>True if the state machine has diverged.</summary>
    public bool IsDiverged { get; private set; }

    /// <summary>The lowest index of a snapshot that can replace the diverged state; zero if no snapshot is wanted.</summary>
    public LogIndex WantedSnapshot => _wantsReplacement && _replacement is null ? _state.Machine.Issued : LogIndex.Zero;

    /// <summary>Records the divergence. Returns false if it concerns a state that a snapshot is already replacing.</summary>
    public bool TryDiverge()
    {
        if (_state.Machine.Installing is not null || _state.Kind != MemberKind.Full)
            return false;
        IsDiverged = true;
        _state.Snapshots.Abandon();
        return true;
    }

    /// <summary>Starts to ask the leader for a snapshot, if the state has diverged.</summary>
    public void RequestReplacement() => _wantsReplacement = IsDiverged;

    /// <summary>
    /// True if this snapshot is wanted although the log covers it. It must not precede the issued entries, which are never issued again.
    /// </summary>
    public bool IsReplacement(SnapshotMeta meta) =>
        WantedSnapshot > LogIndex.Zero && meta.Id.Index >= WantedSnapshot && meta.Id.Index > _state.SavedUpTo;

    /// <summary>Replaces the diverged state with a staged snapshot. The log is kept, because its entries have been acknowledged.</summary>
    public void Replace(SnapshotMeta meta)
    {
        _replacement = meta.Transfer;
        _state.Storage.Add(meta);
    }

    /// <summary>True if this snapshot was passed to <see cref="Replace"/>.</summary>
    public bool EndsWith(SnapshotMeta meta) => meta.Transfer == _replacement;

    public void End() => (IsDiverged, _wantsReplacement, _replacement) = (false, false, null);

    public Divergence Clone(RaftState into)
    {
        var clone = (Divergence)MemberwiseClone();
        clone._state = into;
        return clone;
    }

    public void Encode(IStateWriter writer) =>
        writer.Write((IsDiverged ? 1 : 0) + (_wantsReplacement ? 2 : 0) + (_replacement is null ? 0 : 4));
}
