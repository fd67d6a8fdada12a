using System.Text;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Runtime.Names;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Replicas.Upgrades;

/// <summary>Rejects the commands and queries of proxies before version 1.4.0, which may be unable to read the replies.</summary>
/// <remarks>
/// A batch names its release only from 2.0.0 on, and those of 1.3.0 and 1.4.0 have the same bytes. So the first batch of such a proxy waits
/// while its node is probed. Any node returns the id of an <see cref="Identify"/>, after it has read and written it. That id is an
/// <see cref="Envelope"/>, whose <see cref="Envelope.SenderLevel"/> survives only from 1.4.0 on.
/// </remarks>
internal sealed class OutdatedProxies(IReplicaIncarnation incarnation) : ReplicaComponent
{
    // Each restart of a node has new proxies. One that is forgotten is probed again.
    private const int MaxProxies = 4096;

    // A proxy repeats a batch that gets no reply.
    private const int MaxWaitingBatches = 256;

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly Dictionary<IActorRef, bool> _isOutdated = [];
    private readonly List<(Term Probe, IActorRef Proxy, object Batch)> _waiting = [];
    private long _lastProbe;

    public override void Register(ComponentRoutes routes) =>
        routes.On<ActorIdentity>(answer => OnEcho((Envelope)answer.MessageId), when: static answer => answer.MessageId is Envelope);

    /// <summary>Handles a batch that names no release. Returns false if it has been rejected, or is delivered again later.</summary>
    public bool Admits(object batch, IReadOnlyList<Request> requests)
    {
        // The proxies of a group whose other members are outdated too must still find their leader.
        var isRedirected = batch is CommandBatch && incarnation.Role != RoleKind.Leader;
        var proxy = _host.Sender;
        if (isRedirected || _host.Health.Fault == ReplicaFault.UnsupportedUpgrade || !proxy.Path.Address.HasGlobalScope)
            return true;
        if (!_isOutdated.TryGetValue(proxy, out var isOutdated))
        {
            Probe(proxy, batch);
            return false;
        }

        if (isOutdated)
            Reject(proxy, requests);
        return !isOutdated;
    }

    private static string Describe(IActorRef proxy) => FeatureLevels.DescribeOutdatedProxy(proxy.Path.Address.ToString());

    private void Probe(IActorRef proxy, object batch)
    {
        // The clock keeps a late echo from matching a probe of the next incarnation.
        _lastProbe = Math.Max(_lastProbe + 1, _host.Clock.Ticks);
        var number = new Term(_lastProbe);
        if (_waiting.Count == MaxWaitingBatches)
            _waiting.RemoveAt(0);
        _waiting.Add((number, proxy, batch));
        var echo = new Envelope(default, default, default, number, new TimeoutNow()) { SenderLevel = FeatureLevels.Newest };
        var guardian = new RootActorPath(proxy.Path.Address) / "system" / GroupPaths.Guardian;
        ((ExtendedActorSystem)_host.Context.System).Provider.ResolveActorRef(guardian).Tell(new Identify(echo), _host.Me);
    }

    private void OnEcho(Envelope echo)
    {
        if (_waiting.Find(waiting => waiting.Probe == echo.Term).Proxy is not { } proxy)
            return;
        if (_isOutdated.Count == MaxProxies)
            _isOutdated.Clear();
        var isOutdated = echo.SenderLevel == 0;
        _isOutdated[proxy] = isOutdated;
        if (isOutdated)
            _host.Announce(LogLevel.WarningLevel, Describe(proxy));
        foreach (var waiting in _waiting.Where(waiting => waiting.Proxy.Equals(proxy)))
            _host.Me.Tell(waiting.Batch, proxy);
        _waiting.RemoveAll(waiting => waiting.Proxy.Equals(proxy));
    }

    private void Reject(IActorRef proxy, IReadOnlyList<Request> requests)
    {
        var text = Encoding.UTF8.GetBytes(Describe(proxy));
        foreach (var request in requests)
        {
            var reply = new Reply(request.Id, ReplyKind.Invalid, EntryId.Zero, RefusalReason.None, text);
            _host.Replies.Add(proxy, reply with { Code = ReasonCode.LowFeatureLevel });
        }

        _host.Replies.Send(incarnation.Leader);
    }
}
