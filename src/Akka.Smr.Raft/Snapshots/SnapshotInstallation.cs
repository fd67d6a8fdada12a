using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Snapshots;

/// <summary>Handles a snapshot that a leader offers, and installs it once it has arrived (§5.3).</summary>
internal static class SnapshotInstallation
{
    public enum OfferResult
    {
        /// <summary>The log already contains everything that the snapshot covers.</summary>
        Covered,

        /// <summary>The member is waiting for the chunks.</summary>
        Awaited,
    }

    /// <summary>Handles an offer from the leader of the current term.</summary>
    public static OfferResult OnOffer(RaftState state, Identity from, SnapshotMeta meta)
    {
        if (IsCovered(state, meta) && !state.Divergence.IsReplacement(meta))
        {
            CancelStaging(state, meta);
            return OfferResult.Covered;
        }

        // A witness has no state, so the offer is the whole snapshot.
        if (state.Kind == MemberKind.Witness)
        {
            state.InstallSnapshot(meta);
            return OfferResult.Covered;
        }

        // A new leader may offer the same snapshot. The host then keeps the chunks that it has.
        var same = state.Staging?.Transfer == meta.Transfer;
        if (!same || state.StagingFrom != from)
        {
            state.Staging = meta;
            state.StagingFrom = from;
            state.Effects.Add(Effect.StageSnapshot(from, meta));
        }

        return OfferResult.Awaited;
    }

    /// <summary>Installs a locally durable snapshot unless the log already covers it. Returns true if the log was replaced.</summary>
    public static bool TryInstall(RaftState state, SnapshotMeta meta)
    {
        // A replacement that is ahead of the durable log is offered again later.
        if (state.Divergence.IsReplacement(meta) && IsCovered(state, meta) && meta.Id.Index <= state.Storage.Durable)
            state.Divergence.Replace(meta);
        if (IsCovered(state, meta))
            return false;
        state.InstallSnapshot(meta);
        return true;
    }

    /// <summary>
    /// True if the snapshot adds nothing. At or below the commit index it is stale. A log that contains the snapshot's last entry contains
    /// all earlier ones too, so the later entries and their configurations are kept. A snapshot of another history halts the replica.
    /// </summary>
    private static bool IsCovered(RaftState state, SnapshotMeta meta)
    {
        HistoryRule.Check(state, meta);
        if (meta.Id.Index <= state.Commit)
            return true;
        if (!state.Log.Contains(meta.Id))
            return false;
        state.CommitTo(meta.Id.Index);
        return true;
    }

    private static void CancelStaging(RaftState state, SnapshotMeta meta)
    {
        if (state.Staging is { } staging && staging.Id.Index <= meta.Id.Index)
            state.Staging = null;
    }
}
