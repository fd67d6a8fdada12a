using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Receipts;
using Akka.Smr.Replicas.Requests;

namespace Akka.Smr.Replicas.Backups;

/// <summary>
/// The leader's part in a cut, for a backup or a standby. The caller asks for the position after all groups have paused. Every command up
/// to that position was admitted before that moment. Every command that was acknowledged before it is included, unless a newer leader
/// existed, which <see cref="Confirm"/> excludes. A follower may have acknowledged entries after the commit index, so the position
/// includes those, and <see cref="Confirm"/> waits until they are committed.
/// </summary>
internal sealed class LeaderCuts(IReplicaIncarnation incarnation, CommandHandler requests, ConfirmationGate confirmations)
{
    private readonly BackupPauses _pauses = new(incarnation, requests.Admission);

    /// <summary>True if this replica leads and has committed an entry of its term, so that its commit index is complete (§6.4).</summary>
    public bool IsReady =>
        incarnation.Role == RoleKind.Leader && incarnation.Core.IdAt(incarnation.Core.CommitIndex)?.Term == incarnation.Core.Term;

    public bool IsReadyIn(long term) => IsReady && incarnation.Core.Term.Value == term;

    /// <summary>Holds back new commands. Returns the number of the pause, or null if this replica is not ready.</summary>
    public long? Pause(long caller, TimeSpan limit) => IsReady ? _pauses.Start(caller, limit) : null;

    public void Abort(long caller) => _pauses.End(caller);

    /// <summary>Ends a pause and returns the cut's last entry; null if the pause had ended. A cut without a pause passes zero.</summary>
    public EntryId? Fix(long caller, long pause)
    {
        var last = IsReady && (pause == 0 || _pauses.IsInForce(caller, pause))
            ? incarnation.Core.IdAt(incarnation.Core.VisibleIndex)
            : null;
        _pauses.End(caller);
        return last;
    }

    /// <summary>
    /// Calls back once: with the receipts that follow the cut, or with null if leadership was lost. New commands run meanwhile.
    /// </summary>
    public void Confirm(EntryId last, Action<Entry[]?> then)
    {
        // Both start now, because a deposed leader may never get the receipts, and a snapshot may remove them during the read.
        var (awaited, receipts) = (2, (Entry[]?)null);
        confirmations.CollectReceipts(last.Index, collected => OnResult((receipts = collected) is not null));
        requests.Queries.WhenCurrent(index => OnResult(index is not null && IsReadyIn(last.Term.Value)));

        void OnResult(bool hasSucceeded)
        {
            if (awaited == 0)
                return;
            awaited = hasSucceeded ? awaited - 1 : 0;
            if (awaited == 0)
                then(hasSucceeded ? receipts : null);
        }
    }
}
