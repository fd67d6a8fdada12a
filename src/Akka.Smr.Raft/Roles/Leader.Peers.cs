using Akka.Smr.Raft.Leadership;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;

namespace Akka.Smr.Raft.Roles;

/// <summary>What members answer to their leader, and ask it.</summary>
internal sealed partial class Leader
{
    protected override Role OnAppendResponse(Identity from, AppendResponse message)
    {
        if (Hear(from, message.Session) is { } follower)
            _replication.OnAppendResponse(follower, message);
        return this;
    }

    protected override Role OnHeartbeatResponse(Identity from, HeartbeatResponse message)
    {
        if (Hear(from, message.Session) is not { } follower || message.Round > _rounds.Current)
            return this;
        follower.SupportedVersion = message.SupportedVersion;
        follower.MaySleep = message.MaySleep;
        if (message.Round > follower.AckedRound)
        {
            follower.AckedRound = message.Round;
            if (_rounds.SentAt(message.Round) is { } sentAt && message.Round > _leaseAfterRound)
                follower.LeaseUntil = LeaseRule.Until(sentAt, message.LeasePromiseTicks, State.Lease);
        }

        _replication.OnHeartbeatResponse(follower, message);
        return this;
    }

    protected override Role OnInstallSnapshotResponse(Identity from, InstallSnapshotResponse message)
    {
        if (Hear(from, message.Session) is { } follower)
            _replication.OnInstallSnapshotResponse(follower, message);
        return this;
    }

    /// <summary>
    /// The question proves as much as an answer to a round: its sender was still in this term after its reads had come (§6.4). So is the leader now.
    /// Where those two are a quorum, as among three voters, no later term had a leader when the reads came, and no round is needed.
    /// </summary>
    protected override Role OnReadIndexRequest(Identity from, ReadIndexRequest message)
    {
        if ((HasCommittedInTerm && _followers.IsQuorumWith(from)) || (message.Lease && HoldsLease))
            _reads.Serve(from, message);
        else
            _reads.Add(from, message);
        return this;
    }

    /// <summary>The record of who has spoken, if it is counted at all, and if it answers what was said in this session.</summary>
    private Progress? Hear(Identity from, long session)
    {
        if (_followers.Find(from) is not { IsSelf: false } follower || follower.Session != session)
            return null;
        follower.ContactAt = State.Now.Monotonic;
        follower.RespondedAt = State.Now.Monotonic;
        return follower;
    }
}
