using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Roles;

namespace Akka.Smr.Raft;

/// <summary>Checks the address and the term of a message before the current role handles it.</summary>
internal static class TermRule
{
    /// <summary>
    /// Applies the term rule (§3.3) with all of its exceptions. This is the only place where a member adopts a later term from a message.
    /// </summary>
    public static void Receive(RaftState state, ActiveRole role, Envelope envelope)
    {
        if (envelope.Group != state.Group || envelope.To != state.Self || envelope.From == state.Self || envelope.Term < Term.Zero
            || envelope.Term > Term.Latest)
        {
            state.Dropped++;
            return;
        }

        HistoryRule.CheckSender(state, envelope, hasLeader: envelope.Term < state.Term && role.Current.IsSticky);

        // A member that requests votes has no contact with a leader.
        if (envelope.Body is PreVote or RequestVote or ReadIndexRequest)
            role.Current.OnActivity();

        if (envelope.Term < state.Term)
        {
            RejectStaleTerm(state, envelope);
            return;
        }

        if (envelope.Term > state.Term)
        {
            switch (envelope.Body)
            {
                // A pre-vote carries a term that no member has entered yet, and a granted response echoes it (§9.6).
                case PreVote:
                case PreVoteResponse { Granted: true }:
                    break;

                // A member in contact with its leader, or a leader in contact with a quorum, does not even adopt the term (§4.2.3).
                case RequestVote { Force: false } when role.Current.IsSticky:
                    return;

                default:
                    state.EnterTerm(envelope.Term, Identity.None);
                    role.Become(Follower.InNewTerm(state, role.Current));
                    break;
            }
        }

        role.Become(role.Current.OnMessage(envelope));
    }

    /// <summary>
    /// Rejects a request from an earlier term with the current term; otherwise a member with a later term could never be led again. Drops a
    /// response from an earlier term as stale.
    /// </summary>
    private static void RejectStaleTerm(RaftState state, Envelope envelope)
    {
        switch (envelope.Body)
        {
            case AppendEntries append:
                state.Send(envelope.From, new AppendResponse(append.Session, false, append.Previous.Index, EntryId.Zero));
                break;

            // The sender may lead the current term too, and would take the number for one of its new rounds (§6.4).
            case Heartbeat heartbeat:
                state.Send(envelope.From, new HeartbeatResponse(heartbeat.Session, Round: 0, LogIndex.Zero, 0, state.AnnouncedVersion));
                break;
            case InstallSnapshot install:
                state.Send(envelope.From, new InstallSnapshotResponse(install.Session, install.Meta.Transfer, false, LogIndex.Zero));
                break;
            case PreVote:
                state.Send(envelope.From, new PreVoteResponse(false));
                break;
            case RequestVote:
                state.Send(envelope.From, new RequestVoteResponse(false));
                break;
            case ReadIndexRequest read:
                state.Send(envelope.From, new ReadIndexResponse(read.Incarnation, read.Context, false, LogIndex.Zero));
                break;
            default:
                state.Dropped++;
                break;
        }
    }
}
