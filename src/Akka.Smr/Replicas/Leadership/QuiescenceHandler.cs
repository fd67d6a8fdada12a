using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Transport.Liveness;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Replicas.Leadership;

/// <summary>
/// Keeps the node's liveness monitor informed for quiescence: whether this replica is the leader, and which leader it relies on. While the
/// group is active, it routes heartbeats through the monitor to members that are known to have one, so that they are coalesced.
/// </summary>
internal sealed class QuiescenceHandler(IReplicaIncarnation incarnation) : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;
    private readonly IActorRef _livenessMonitor = NodeLivenessActor.At(
        incarnation.Host.Context.System, ((ExtendedActorSystem)incarnation.Host.Context.System).Provider.DefaultAddress);
    private readonly bool _isUsed = incarnation.Host.Settings.Raft.SleepAfter > TimeSpan.Zero;
    private readonly Dictionary<Identity, TimeSpan> _coalescingPeers = [];
    private long _ledTerm;
    private bool _isWatched;

    public void Start() => _livenessMonitor.Tell(new RegisterReplica(_host.Settings.Name), _host.Me);

    /// <summary>Records from a heartbeat response that its sender accepts coalesced heartbeats.</summary>
    public void OnMessage(Envelope envelope)
    {
        if (_isUsed && envelope.Body is HeartbeatResponse { MayWait: true })
            _coalescingPeers[envelope.From] = _host.Clock;
    }

    /// <summary>
    /// Sends a message through the liveness monitor if possible, and returns true if it did. Messages to a silent member are sent directly,
    /// because it may have moved and all its addresses must be tried.
    /// </summary>
    public bool TrySendCoalesced(Envelope envelope)
    {
        var mayWait = _isUsed && envelope.Body switch
        {
            Heartbeat { MayWait: true } => _coalescingPeers.TryGetValue(envelope.To, out var heardAt)
                && _host.Clock - heardAt < _host.Settings.Raft.ElectionTimeoutMin / 2,
            HeartbeatResponse { MayWait: true } => true,
            _ => false,
        };
        if (!mayWait || _host.Peers.NodeOf(envelope.To) is not { } address)
            return false;
        _livenessMonitor.Tell(new SendHeartbeat(address, new GroupHeartbeat(_host.Settings.Name, envelope)), _host.Me);
        return true;
    }

    /// <summary>Reports any change to the monitor. Called after each step of the core.</summary>
    public void ReportChanges()
    {
        if (!_isUsed)
            return;
        var core = incarnation.Core;
        var leads = core.Role == RoleKind.Leader;
        ReportLeadership(leads ? core.Term.Value : 0);
        ReportQuiescence(core.IsAsleep && !leads);
    }

    /// <summary>Withdraws this replica's reports when the incarnation ends.</summary>
    public override void Stop()
    {
        ReportLeadership(0);
        ReportQuiescence(false);
    }

    private void ReportLeadership(long term)
    {
        if (term == _ledTerm)
            return;
        _ledTerm = term;
        _livenessMonitor.Tell(
            term > 0 ? new LeadershipGained(_host.Settings.Name, term) : new LeadershipEnded(_host.Settings.Name), _host.Me);
    }

    private void ReportQuiescence(bool isQuiesced)
    {
        Address? leader = null;
        if (isQuiesced == _isWatched || (isQuiesced && !AddressCache.TryParse(_host.Peers.AddressOf(incarnation.Core.Leader), out leader)))
            return;
        _isWatched = isQuiesced;
        _livenessMonitor.Tell(leader is null
            ? new UnwatchQuiescedLeader(_host.Settings.Name)
            : new WatchQuiescedLeader(_host.Settings.Name, incarnation.Core.Term.Value, leader), _host.Me);
    }
}
