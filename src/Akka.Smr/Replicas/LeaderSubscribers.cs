using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Replicas;

/// <summary>
/// The proxies to notify of a new leader. This node's proxy is always notified. Any other proxy is notified once, after it was refused for
/// lack of a leader.
/// </summary>
internal sealed class LeaderSubscribers(MessageBatcher batcher)
{
    // Beyond this limit, a proxy finds the leader by retrying.
    private const int MaxRefusedProxies = 1024;

    // In the order in which they were refused.
    private readonly List<IActorRef> _refused = [];
    private readonly HashSet<IActorRef> _refusedSet = [];

    /// <summary>The proxy of this node.</summary>
    public IActorRef LocalProxy { get; set; } = ActorRefs.Nobody;

    /// <summary>Records that a proxy was refused.</summary>
    public void Add(IActorRef proxy)
    {
        if (_refused.Count < MaxRefusedProxies && !proxy.Equals(LocalProxy) && _refusedSet.Add(proxy))
            _refused.Add(proxy);
    }

    /// <summary>Notifies all subscribers.</summary>
    public void Notify(LeaderKnown leader, IActorRef self)
    {
        LocalProxy.Tell(leader, self);
        foreach (var proxy in _refused)
            batcher.Tell(proxy, leader, self);
        _refused.Clear();
        _refusedSet.Clear();
    }
}
