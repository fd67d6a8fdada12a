using Akka.Actor;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas;

/// <summary>
/// What is noticed of the leader beside the protocol. When the connection to its node is gone, its process has most likely died, and
/// waiting for the election timeout would be in vain; but connections also break between the living, so a moment is given for the leader
/// to be heard again.
/// </summary>
internal sealed class LeaderFailureDetector(IReplicaIncarnation life)
{
    private readonly ReplicaContext _host = life.Host;
    private TimeSpan _hintDueAt;
    private TimeSpan _lostAt;

    /// <summary>When the leader was heard last.</summary>
    public TimeSpan HeardAt { get; private set; }

    public void Heard() => HeardAt = _host.Clock;

    public void ConnectionLost(Address node)
    {
        var member = _host.Book.MemberAt(node).Member;
        if (member != MemberId.None && member == life.Core.Leader.Member)
            Lost(member);
    }

    /// <summary>While the group sleeps the node's vigil has noticed that the leader of this term leads no more.</summary>
    public void Gone(long term)
    {
        if (life.Core.IsAsleep && life.Core.Term.Value == term)
            Lost(life.Core.Leader.Member);
    }

    private void Lost(MemberId member)
    {
        _lostAt = _host.Clock;

        // Connections break in both directions, and again: one hint at a time. The time says so and no flag, for the hint may come in another role.
        if (_host.Clock < _hintDueAt)
            return;
        var jitter = _host.Chance.Next(_host.Settings.FaultHintJitter);
        _hintDueAt = _host.Clock + jitter;
        Later(jitter, new ReplicaSignals.HintDue(member, _host.Clock));
    }

    /// <summary>The moment is over: unless it was heard again, the leader is held for dead.</summary>
    public void Hint(ReplicaSignals.HintDue hint)
    {
        if (hint.Member != life.Core.Leader.Member)
            return;

        // The dead are heard, too, for a moment: one direction of a connection may end while the other still holds what they had sent.
        // So there is another look. Whoever lives is heard until then.
        if (!hint.IsLast)
            Later(2 * _host.Settings.Raft.HeartbeatInterval, new ReplicaSignals.HintDue(hint.Member, _host.Clock, IsLast: true));
        if (HeardAt <= (hint.LostAt > _lostAt ? hint.LostAt : _lostAt))
            life.Step(Input.PeerHint(hint.Member, PeerHintKind.Lost));
    }

    // First and last look may both be under way.
    private void Later(TimeSpan after, ReplicaSignals.HintDue hint) => _host.Timers.StartSingleTimer(hint, hint, after);
}
