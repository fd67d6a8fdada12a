using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Replicas;

/// <summary>
/// The proxies to notify of a new leader. This node's proxy is always notified. Any other proxy is notified once, after it was refused for
/// lack of a leader.
/// </summary>
internal sealed class LeaderSubscribers(MessageBatcher post)
{
    // Beyond this limit, a proxy finds the leader by retrying.
    private const int MaxSentAway = 1024;

    // In the order in which they were refused.
    private readonly List<IActorRef> _sentAway = [];
    private readonly HashSet<IActorRef> _isSentAway = [];

    /// <summary>The proxy of this node.</summary>
    public IActorRef Neighbour { get; set; } = ActorRefs.Nobody;

    /// <summary>Records that a proxy was refused.</summary>
    public void Add(IActorRef proxy)
    {
        if (_sentAway.Count < MaxSentAway && !proxy.Equals(Neighbour) && _isSentAway.Add(proxy))
            _sentAway.Add(proxy);
    }

    /// <summary>Notifies all subscribers.</summary>
    public void Tell(LeaderKnown news, IActorRef self)
    {
        Neighbour.Tell(news, self);
        foreach (var proxy in _sentAway)
            post.Tell(proxy, news, self);
        _sentAway.Clear();
        _isSentAway.Clear();
    }
}
