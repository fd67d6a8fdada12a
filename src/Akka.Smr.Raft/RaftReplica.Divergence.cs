using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft;

/// <summary>The inputs of a host that compares its results with those in the log.</summary>
public sealed partial class RaftReplica
{
    /// <summary>True from <see cref="Input.Diverged"/> until a snapshot replaces the state.</summary>
    public bool IsDiverged => _state.Divergence.IsDiverged;

    private void DispatchResultInput(in Input input)
    {
        switch (input.Kind)
        {
            case InputKind.Diverged:
                Diverge();
                break;
            case InputKind.ReplacementWanted:
                _state.Divergence.RequestReplacement();
                break;
            case InputKind.SnapshotAwaitsEntries:
                _state.Snapshots.OnAwaitsEntries();
                break;
            case InputKind.VersionUsed:
                _state.OnVersionUsed((int)input.Number);
                break;
            case InputKind.CommitRecordWanted:
                _state.Storage.RequestCommitRecord(_state.Log, _state.Copied);
                break;
            case InputKind.HistoryReported:
                var (committed, lineage) = ((EntryId, LogLineage))input.Body!;
                HistoryRule.Check(_state, committed, lineage);
                break;
            default:
                throw new InvalidOperationException($"Input {input.Kind} has no handler.");
        }
    }

    private void Diverge()
    {
        if (!_state.Divergence.TryDiverge())
            return;

        // Every role reacts as it does to a stalled storage: it becomes a follower, and a leader hands over first.
        _role!.OnActivity();
        Become(_role.OnStorageStalled());
    }
}
