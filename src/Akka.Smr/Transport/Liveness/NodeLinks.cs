using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Transport.Liveness;

/// <summary>The state of a node's link to another node.</summary>
internal enum LinkState
{
    /// <summary>The first probes are neither answered nor overdue.</summary>
    Unknown,

    /// <summary>A recent probe was answered.</summary>
    Working,

    /// <summary>The last probes were not answered.</summary>
    Broken,
}

/// <summary>The state of this node's links, which all its groups share. Nothing is sent until a link is checked. Thread-safe.</summary>
internal sealed class NodeLinks : IExtension
{
    private readonly ConcurrentDictionary<Address, LinkState> _states = new();
    private readonly Lazy<IActorRef> _prober;

    public NodeLinks(ExtendedActorSystem system) => _prober = new Lazy<IActorRef>(
        () => system.SystemActorOf(LinkProbeActor.Props(_states).OnDispatcher(SmrDispatchers.Replicas), GroupPaths.Links));

    public static NodeLinks Of(ActorSystem system) => PerSystem.Get(system, static system => new NodeLinks(system));

    /// <summary>Returns the state of the link to a node, and keeps that state current for a while.</summary>
    public LinkState Check(Address node)
    {
        var normalized = NodeAddress.Normalize(node);
        _prober.Value.Tell(new LinkProbeActor.Watch(normalized), ActorRefs.NoSender);
        return _states.GetValueOrDefault(normalized);
    }
}
