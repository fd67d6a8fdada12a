using Akka.Smr.Raft.Election;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;

namespace Akka.Smr.Raft.Roles;

/// <summary>
/// Campaigns for election in a new term (§3.4). Its own vote, like any other, counts only once it is durable. The requests leave only then,
/// and each voter writes before it answers. So on slow storage the election lasts longer than its timeout, or no election would succeed.
/// </summary>
internal sealed class Candidate : Role
{
    private readonly Ballot _ballot;
    private TimeSpan _deadline;

    // Null once the candidate's own vote is durable.
    private TimeSpan? _writingSince;

    private Candidate(RaftState state, Ballot ballot, TimeSpan deadline, TimeSpan? writingSince)
        : base(state)
    {
        _ballot = ballot;
        _deadline = deadline;
        _writingSince = writingSince;
    }

    public override RoleKind Kind => RoleKind.Candidate;

    public override TimeSpan Deadline => _deadline;

    public static Role Start(RaftState state, bool force)
    {
        state.EnterTerm(state.Term.Next, state.Self);
        var role = new Candidate(state, new Ballot(state.Quorum!), state.Now.Monotonic + Campaign.Timeout(state), state.Now.Monotonic);
        Campaign.RequestVotes(state, state.Term, new RequestVote(state.Log.Last, force));
        return role;
    }

    public override Role OnTimer()
    {
        if (State.Now.Monotonic < _deadline)
            return this;
        if (_writingSince is not null)
        {
            _deadline = State.Now.Monotonic + Campaign.Timeout(State);
            return this;
        }

        State.Attempt++;
        return Campaign.IsPossible(State) ? PreCandidate.Start(State) : new Follower(State);
    }

    public override Role OnPersisted()
    {
        if (_writingSince is not { } since || !State.Storage.HasDurable(State.Hard))
            return this;
        _writingSince = null;
        var earliest = State.Now.Monotonic + ElectionTimeout.AfterWrite(State.Options, State.Order, State.Now.Monotonic - since);
        if (earliest > _deadline)
            _deadline = earliest;
        return Count(State.Self, granted: true);
    }

    public override Role OnStorageStalled() => new Follower(State);

    public override Role Clone(RaftState state) => new Candidate(state, _ballot.Clone(), _deadline, _writingSince);

    public override void Encode(IStateWriter writer)
    {
        writer.Write(_deadline <= State.Now.Monotonic ? 1 : 0);
        _ballot.Encode(writer);
    }

    protected override Role OnRequestVoteResponse(Identity from, RequestVoteResponse message) => Count(from, message.Granted);

    private Role Count(Identity voter, bool granted)
    {
        _ballot.Count(voter, granted);
        return _ballot.Won() is { } won ? Leader.Start(State, won) : this;
    }
}
