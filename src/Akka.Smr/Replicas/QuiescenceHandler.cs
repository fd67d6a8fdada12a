using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Transport.Liveness;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Replicas;

/// <summary>
/// Tells the node's vigil what it must know while the group sleeps: who leads here, and whom this replica relies on. While the group is
/// awake, it has the vigil carry heartbeats to those members that are known to have one.
/// </summary>
internal sealed class QuiescenceHandler(IReplicaIncarnation life)
{
    private readonly ReplicaContext _host = life.Host;
    private readonly IActorRef _vigil = NodeLivenessActor.At(life.Host.Context.System, ((ExtendedActorSystem)life.Host.Context.System).Provider.DefaultAddress);
    private readonly bool _isUsed = life.Host.Settings.Raft.SleepAfter > TimeSpan.Zero;
    private readonly Dictionary<Identity, TimeSpan> _carried = [];
    private long _ledTerm;
    private bool _isWatched;

    public void Begin() => _vigil.Tell(new RegisterReplica(_host.Settings.Name), _host.Me);

    /// <summary>Somebody has answered a heartbeat: whether it would have taken it from its vigil.</summary>
    public void Hear(Envelope envelope)
    {
        if (_isUsed && envelope.Body is HeartbeatResponse { MayWait: true })
            _carried[envelope.From] = _host.Clock;
    }

    /// <summary>Whether a message goes by the vigil. One to somebody who is silent does not: it may be elsewhere, and is looked for.</summary>
    public bool Carry(Envelope envelope)
    {
        var mayWait = _isUsed && envelope.Body switch
        {
            Heartbeat { MayWait: true } => _carried.TryGetValue(envelope.To, out var heardAt) && _host.Clock - heardAt < _host.Settings.Raft.ElectionTimeoutMin / 2,
            HeartbeatResponse { MayWait: true } => true,
            _ => false,
        };
        if (!mayWait || !AddressCache.TryParse(_host.Book.AddressOf(envelope.To), out var address))
            return false;
        _vigil.Tell(new SendBeat(address, new Beat(_host.Settings.Name, envelope)), _host.Me);
        return true;
    }

    /// <summary>After each step of the core.</summary>
    public void Look()
    {
        if (!_isUsed)
            return;
        var core = life.Core;
        var leads = core.Role == RoleKind.Leader;
        TellLeading(leads ? core.Term.Value : 0);
        TellSleeping(core.IsAsleep && !leads);
    }

    /// <summary>The life ends.</summary>
    public void End()
    {
        TellLeading(0);
        TellSleeping(false);
    }

    private void TellLeading(long term)
    {
        if (term == _ledTerm)
            return;
        _ledTerm = term;
        _vigil.Tell(term > 0 ? new Leads(_host.Settings.Name, term) : new LeadsNoMore(_host.Settings.Name), _host.Me);
    }

    private void TellSleeping(bool sleeps)
    {
        Address? leader = null;
        if (sleeps == _isWatched || (sleeps && !AddressCache.TryParse(_host.Book.AddressOf(life.Core.Leader), out leader)))
            return;
        _isWatched = sleeps;
        _vigil.Tell(leader is null ? new UnwatchQuiescedLeader(_host.Settings.Name) : new WatchQuiescedLeader(_host.Settings.Name, life.Core.Term.Value, leader), _host.Me);
    }
}
