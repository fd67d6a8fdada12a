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
/// Keeps the node's liveness monitor informed for quiescence: whether this replica is the leader, and which leader it relies on. While the
/// group is active, it routes heartbeats through the monitor to members that are known to have one, so that they are coalesced.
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

    /// <summary>Records from a heartbeat response that its sender accepts coalesced heartbeats.</summary>
    public void Hear(Envelope envelope)
    {
        if (_isUsed && envelope.Body is HeartbeatResponse { MayWait: true })
            _carried[envelope.From] = _host.Clock;
    }

    /// <summary>
    /// Sends a message through the liveness monitor if possible, and returns true if it did. Messages to a silent member are sent directly,
    /// because it may have moved and all its addresses must be tried.
    /// </summary>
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

    /// <summary>Reports any change to the monitor. Called after each step of the core.</summary>
    public void Look()
    {
        if (!_isUsed)
            return;
        var core = life.Core;
        var leads = core.Role == RoleKind.Leader;
        TellLeading(leads ? core.Term.Value : 0);
        TellSleeping(core.IsAsleep && !leads);
    }

    /// <summary>Withdraws this replica's reports when the incarnation ends.</summary>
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
