using Akka.Smr.Raft.Election;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft;

/// <summary>Cloning and encoding, for model checkers that explore several futures of one state.</summary>
internal sealed partial class RaftState
{
    public RaftState Clone()
    {
        var clone = (RaftState)MemberwiseClone();
        clone.Effects = new EffectBuffer();
        clone.Outbox = Outbox.Clone(clone.Effects);
        clone.Log = Log.Clone();
        clone.Storage = Storage.Clone();
        clone.Configurations = Configurations.Clone();
        return clone;
    }

    /// <summary>Writes all state that can affect future behaviour. Times are written only as expired or pending.</summary>
    public void Encode(IStateWriter writer, bool isSticky)
    {
        writer.WriteMember(Self);
        writer.Write(Hard.Term.Value);
        writer.WriteMember(Hard.Vote);
        writer.WriteMember(Leader);
        writer.Write(
            (isSticky ? 1 : 0) + (IsStalled ? 2 : 0) + (Now.Monotonic < WithholdVotesUntil ? 4 : 0)
                + (VoteRule.HasJustVoted(this) ? 8 : 0));
        writer.Write(Commit.Value);
        writer.Write(ApplyIssued.Value);
        writer.Write(Applied.Value);
        EncodeLog(writer);
        Storage.Encode(writer, LogIndex.Zero);
        writer.Write(Snapshot?.Id.Index.Value ?? -1);
        writer.Write(Staging?.Id.Index.Value ?? -1);
        writer.Write(Staging?.Id.Term.Value ?? -1);
        writer.WriteMember(Staging is null ? default : StagingFrom);
        writer.Write(TakingSnapshot?.Value ?? -1);
        writer.Write(
            (IsSnapshotRequested ? 1 : 0) + (NeedsLogSpace ? 2 : 0) + (IsSnapshotBackingOff ? 4 : 0) + (SnapshotFailures > 0 ? 8 : 0)
                + (IsSnapshotCorrupt ? 16 : 0) + (IsOptionalSnapshotRequested ? 32 : 0) + (WasSnapshotOptional ? 64 : 0));
        writer.Write(PinnedAt?.Value ?? -1);
        writer.Write(Installing?.Value ?? -1);
        writer.Write(IsCompactionDeferred ? 1 : 0);
        writer.Write(EncodeDivergence());
        writer.Write(Configurations.LatestIndex.Value);
        writer.Write(Incarnation);
        writer.Write(ReadContexts);
        writer.Write(Outbox.Held);
        foreach (var held in Outbox.HeldMessages)
        {
            // Messages to different members are unordered.
            writer.BeginRecord(held.To);
            writer.Write(Outbox.HeldMessages.TakeWhile(earlier => earlier != held).Count(earlier => earlier.To == held.To));
            writer.Write(held.Term.Value);
            writer.WriteText(held.Body.ToString());
            writer.EndRecord();
        }
    }

    private void EncodeLog(IStateWriter writer)
    {
        writer.Write(Log.Base.Index.Value);
        writer.Write(Log.Base.Term.Value);
        for (var index = Log.Base.Index.Next; index <= Log.Last.Index; index = index.Next)
        {
            // Equal index and term imply equal content. The kind lets readers of a state tell no-ops from other entries.
            writer.Write(Log[index].Term.Value);
            writer.Write(Log[index].Kind.Value);
        }

        writer.Write(-1);
    }
}
