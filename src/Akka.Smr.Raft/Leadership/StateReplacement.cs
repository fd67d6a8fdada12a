using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// The leader's handling of a diverged follower. The leader saves its own state at once, and sends it if the follower asks. Appends
/// continue meanwhile, because the quorum may depend on that follower.
/// </summary>
internal static class StateReplacement
{
    public static void OnHeartbeatResponse(RaftState state, Progress follower, HeartbeatResponse message)
    {
        if (message.IsDiverged && !follower.IsDiverged)
            state.Snapshots.RequestOptional();
        follower.IsDiverged = message.IsDiverged;

        // A follower that still asks long after the transfer has lost the chunks, or never got them all.
        if (message.WantedSnapshot == LogIndex.Zero || follower.ReplacementSentAt + state.Options.ElectionTimeoutMin <= state.Now.Monotonic)
            Cancel(state, follower);
        if (message.WantedSnapshot == LogIndex.Zero || follower.Transfer is not null)
            return;

        if (follower.Replacement is { } offered)
        {
            state.Send(follower.Identity, new InstallSnapshot(follower.Session, offered));
            return;
        }

        if (state.Snapshot is not { } snapshot || snapshot.Id.Index < message.WantedSnapshot || state.Snapshots.IsLatestCorrupt)
        {
            if (state.Snapshots.InProgressAt is null)
                state.Snapshots.RequestOptional();
            return;
        }

        follower.Replacement = snapshot;
        state.Send(follower.Identity, new InstallSnapshot(follower.Session, snapshot));
        state.Effects.Add(Effect.SendSnapshot(follower.Identity, snapshot));
    }

    public static void OnSendEnded(RaftState state, Progress follower, TransferId transfer)
    {
        if (follower.Replacement?.Transfer == transfer)
            follower.ReplacementSentAt = state.Now.Monotonic;
    }

    public static void Cancel(RaftState state, Progress follower)
    {
        if (follower is { Replacement: { } snapshot, ReplacementSentAt: null })
            state.Effects.Add(Effect.CancelSnapshot(follower.Identity, snapshot.Transfer));
        (follower.Replacement, follower.ReplacementSentAt) = (null, null);
    }
}
