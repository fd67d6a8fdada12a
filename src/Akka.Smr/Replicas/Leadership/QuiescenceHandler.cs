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
/// Keeps the node's liveness monitor informed for quiescence: whether this replica is the leader, and which nodes it relies on. While the
/// group is active, it routes heartbeats through the monitor to members that are known to have one, so that they are coalesced.
/// </summary>
internal sealed class QuiescenceHandler(IReplicaIncarnation incarnation) : ReplicaComponent
{
    // A heartbeat and its response each wait for those of other groups for at most this fraction of the heartbeat interval.
    private const int DelaysPerInterval = 4;

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly IActorRef _livenessMonitor = NodeLivenessActor.At(
        incarnation.Host.Context.System, ((ExtendedActorSystem)incarnation.Host.Context.System).Provider.DefaultAddress);
    private readonly bool _isUsed = incarnation.Host.Settings.Raft.SleepAfter > TimeSpan.Zero;
    private readonly Dictionary<Identity, TimeSpan> _coalescingPeers = [];
    private long _ledTerm;

    // The term in which this replica has quiesced and watches other nodes; zero while it watches none.
    private long _watchedTerm;

    /// <summary>A woken leader reports the member as unreachable, and steps down if it has lost its quorum.</summary>
    public override void Register(ComponentRoutes routes) =>
        routes.On<QuiescedFollowerLost>(_ => incarnation.Step(Input.PeerHint(MemberId.None, PeerHintKind.Back)));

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
        var maxDelay = _host.Settings.Raft.HeartbeatInterval / DelaysPerInterval;
        _livenessMonitor.Tell(new SendHeartbeat(address, new GroupHeartbeat(_host.Settings.Name, envelope), maxDelay), _host.Me);
        return true;
    }

    /// <summary>Reports any change to the monitor. Called after each step of the core.</summary>
    public void ReportChanges()
    {
        if (!_isUsed)
            return;
        var core = incarnation.Core;
        var leads = core.Role == RoleKind.Leader;
        _host.Peers.SetQuiesced(core.IsAsleep);
        ReportLeadership(leads ? core.Term.Value : 0);

        // A region learns of lost nodes through its group 0, which never quiesces. Waking all its shards would only add load.
        var watches = core.IsAsleep && !(leads && _host.Settings.IsShard);
        ReportQuiescence(watches ? core.Term.Value : 0);
    }

    /// <summary>Withdraws this replica's reports when the incarnation ends.</summary>
    public override void Stop()
    {
        _host.Peers.SetQuiesced(false);
        ReportLeadership(0);
        ReportQuiescence(0);
    }

    private void ReportLeadership(long term)
    {
        if (term == _ledTerm)
            return;
        _ledTerm = term;
        _livenessMonitor.Tell(
            term > 0 ? new LeadershipGained(_host.Settings.Name, term) : new LeadershipEnded(_host.Settings.Name), _host.Me);
    }

    private void ReportQuiescence(long term)
    {
        if (term == _watchedTerm || (term == 0 ? new UnwatchNodes(_host.Settings.Name) : CreateWatch()) is not { } message)
            return;
        _watchedTerm = term;
        _livenessMonitor.Tell(message, _host.Me);
    }

    /// <summary>Returns null while the leader's address is unknown. A follower that is down wakes the group when it returns.</summary>
    private ILocalMessage? CreateWatch()
    {
        var core = incarnation.Core;
        var timeout = _host.Settings.Raft.ElectionTimeoutMin;
        if (core.Role != RoleKind.Leader)
        {
            return _host.Peers.NodeOf(core.Leader) is { } leader
                ? new WatchQuiescedLeader(_host.Settings.Name, core.Term.Value, leader, timeout)
                : null;
        }

        var nodes = core.Configuration!.Members.ToArray().Select(static member => member.Identity)
            .Where(member => member != core.Self && core.IsLive(member)).Select(_host.Peers.NodeOf).OfType<Address>();
        return new WatchQuiescedFollowers(_host.Settings.Name, [.. nodes], timeout);
    }
}
