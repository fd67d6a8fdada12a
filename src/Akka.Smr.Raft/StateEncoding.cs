using Akka.Smr.Raft.Election;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft;

/// <summary>Encodes a <see cref="RaftState"/>, so that a model checker can recognize the states that it has visited.</summary>
internal static class StateEncoding
{
    /// <summary>Writes all state that can affect future behaviour. Times are written only as expired or pending.</summary>
    public static void Encode(RaftState state, IStateWriter writer, bool isSticky)
    {
        writer.WriteMember(state.Self);
        writer.Write(state.Hard.Term.Value);
        writer.WriteMember(state.Hard.Vote);
        writer.WriteMember(state.Leader);
        writer.Write(
            (isSticky ? 1 : 0) + (state.IsStalled ? 2 : 0) + (state.Now.Monotonic < state.WithholdVotesUntil ? 4 : 0)
                + (VoteRule.HasJustVoted(state) ? 8 : 0) + (state.IsCampaignHeld ? 16 : 0));
        writer.Write(state.Commit.Value);
        writer.Write(state.Machine.Issued.Value);
        writer.Write(state.Machine.Applied.Value);
        EncodeLog(state, writer);
        state.Storage.Encode(writer, LogIndex.Zero);
        writer.Write(state.Snapshot?.Id.Index.Value ?? -1);
        writer.Write(state.Staging?.Id.Index.Value ?? -1);
        writer.Write(state.Staging?.Id.Term.Value ?? -1);
        writer.WriteMember(state.Staging is null ? default : state.StagingFrom);
        writer.Write(state.Machine.Installing?.Value ?? -1);
        state.Snapshots.Encode(writer);
        state.Compaction.Encode(writer);
        state.Divergence.Encode(writer);
        writer.Write(state.Floor.Id.Index.Value);
        writer.Write(state.Floor.Id.Term.Value);
        writer.Write(state.Configurations.LatestIndex.Value);
        writer.Write(state.Incarnation);
        writer.Write(state.ReadContexts);
        writer.Write(state.Outbox.Held);
        foreach (var held in state.Outbox.HeldMessages)
        {
            // Messages to different members are unordered.
            writer.BeginRecord(held.To);
            writer.Write(state.Outbox.HeldMessages.TakeWhile(earlier => earlier != held).Count(earlier => earlier.To == held.To));
            writer.Write(held.Term.Value);
            writer.WriteText(held.Body.ToString());
            writer.EndRecord();
        }
    }

    private static void EncodeLog(RaftState state, IStateWriter writer)
    {
        writer.Write(state.Log.Base.Index.Value);
        writer.Write(state.Log.Base.Term.Value);
        for (var index = state.Log.Base.Index.Next; index <= state.Log.Last.Index; index = index.Next)
        {
            // Equal index and term imply equal content. The kind lets readers of a state tell no-ops from other entries.
            writer.Write(state.Log[index].Term.Value);
            writer.Write(state.Log[index].Kind.Value);
        }

        writer.Write(-1);
    }
}
