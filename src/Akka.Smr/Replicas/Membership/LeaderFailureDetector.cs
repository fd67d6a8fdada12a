using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// Detects the leader's failure from signals outside the Raft protocol. If the connection to its node is lost, its process has most likely
/// died, and waiting for the election timeout would waste time. Connections between live nodes also break, so the leader gets a short grace
/// period to make contact again.
/// </summary>
internal sealed class LeaderFailureDetector(IReplicaIncarnation incarnation) : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;
    private TimeSpan _hintDueAt;
    private TimeSpan _lostAt;

    /// <summary>The time of the last message from the leader.</summary>
    public TimeSpan LastMessageAt { get; private set; }

    public override void Register(ComponentRoutes routes)
    {
        routes.On<DisassociatedEvent>(lost => OnConnectionLost(lost.RemoteAddress), when: _ => incarnation.Role != RoleKind.Leader);
        routes.On<HintDue>(OnHintDue, when: _ => incarnation.Role != RoleKind.Leader);
        routes.On<QuiescedLeaderLost>(lost => OnQuiescedLeaderLost(lost.Term));
    }

    public void OnLeaderMessage() => LastMessageAt = _host.Clock;

    private void OnConnectionLost(Address node)
    {
        var member = _host.Peers.MemberAt(node).Member;
        if (member != MemberId.None && member == incarnation.Core.Leader.Member)
            Suspect(member);
    }

    /// <summary>Handles the liveness monitor's report that the leader of a quiesced group no longer leads in this term.</summary>
    private void OnQuiescedLeaderLost(long term)
    {
        if (incarnation.Core.IsAsleep && incarnation.Core.Term.Value == term)
            Suspect(incarnation.Core.Leader.Member);
    }

    private void Suspect(MemberId member)
    {
        _lostAt = _host.Clock;

        // Connections break in both directions, and repeatedly, so schedule one hint at a time. A time is used instead of a flag, because
        // the hint may arrive in another role.
        if (_host.Clock < _hintDueAt)
            return;
        var jitter = _host.Random.Next(_host.Settings.FaultHintJitter);
        _hintDueAt = _host.Clock + jitter;
        Schedule(jitter, new HintDue(member, _host.Clock));
    }

    /// <summary>Ends the grace period. The leader is reported as lost unless a message from it has arrived since.</summary>
    private void OnHintDue(HintDue hint)
    {
        if (hint.Member != incarnation.Core.Leader.Member)
            return;

        // Messages from a dead leader can still arrive briefly, because one direction of a connection may close while the other has
        // buffered data. So check once more. A live leader sends a heartbeat before then.
        if (!hint.IsLast)
            Schedule(2 * _host.Settings.Raft.HeartbeatInterval, new HintDue(hint.Member, _host.Clock, IsLast: true));
        if (LastMessageAt <= (hint.LostAt > _lostAt ? hint.LostAt : _lostAt))
            incarnation.Step(Input.PeerHint(hint.Member, PeerHintKind.Lost));
    }

    // The first and the last check may both be pending, so each hint is its own timer key.
    private void Schedule(TimeSpan after, HintDue hint) => _host.Timers.StartSingleTimer(hint, hint, after);

    /// <summary>The grace period after the loss of a member's connection has ended. The first check is followed by one more.</summary>
    public sealed record HintDue(MemberId Member, TimeSpan LostAt, bool IsLast = false) : ILocalMessage;
}
