using Akka.Smr.Raft.Leadership;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;

namespace Akka.Smr.Raft.Roles;

/// <summary>Handles the responses and requests that members send to their leader.</summary>
internal sealed partial class Leader
{
    protected override Role OnAppendResponse(Identity from, AppendResponse message)
    {
        if (RecordContact(from, message.Session) is { } follower)
            _replication.OnAppendResponse(follower, message);
        return this;
    }

    protected override Role OnHeartbeatResponse(Identity from, HeartbeatResponse message)
    {
        if (RecordContact(from, message.Session) is not { } follower || message.Round > _rounds.Current)
            return this;
        follower.SupportedVersion = message.SupportedVersion;
        follower.MayQuiesce = message.MaySleep;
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
        if (RecordContact(from, message.Session) is { } follower)
            _replication.OnInstallSnapshotResponse(follower, message);
        return this;
    }

    /// <summary>
    /// The request proves as much as a response to a heartbeat round: its sender was still in this term after its reads had arrived (§6.4),
    /// and so is the leader now. If the two form a quorum, as among three voters, no later term had a leader when the reads arrived, and no
    /// round is needed.
    /// </summary>
    protected override Role OnReadIndexRequest(Identity from, ReadIndexRequest message)
    {
        _followers.Find(from)?.ReadAt = State.Now.Monotonic;
        if ((HasCommittedInTerm && _followers.IsQuorumWith(from)) || (message.Lease && HoldsLease))
            _reads.Serve(from, message);
        else
            _reads.Add(from, message);
        return this;
    }

    /// <summary>
    /// Records contact with the sender and returns its progress. Returns null if the sender is not a member or the response belongs to
    /// another replication session.
    /// </summary>
    private Progress? RecordContact(Identity from, long session)
    {
        if (_followers.Find(from) is not { IsSelf: false } follower || follower.Session != session)
            return null;
        follower.ContactAt = State.Now.Monotonic;
        return follower;
    }
}
