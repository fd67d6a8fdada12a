using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Clients;

/// <summary>
/// Caches the refs of a group's replicas by node address. A ref resolved from a path without a UID stays valid when the node restarts.
/// Thread-safe, because a proxy shares it with the actors of its calls.
/// </summary>
internal sealed class ReplicaRefs(Func<string, IActorRef?> resolve)
{
    private const int MaxRemembered = 256;

    private readonly ConcurrentDictionary<string, IActorRef?> _known = new(concurrencyLevel: 1, capacity: 3, StringComparer.Ordinal);

    /// <summary>Returns the ref of the replica at an address; null if the address is invalid.</summary>
    public IActorRef? At(string address)
    {
        if (_known.TryGetValue(address, out var known))
            return known;
        if (_known.Count >= MaxRemembered)
            _known.Clear();
        return _known[address] = resolve(address);
    }

    /// <summary>Returns a resolver that uses the actor system's provider.</summary>
    public static Func<string, IActorRef?> In(ActorSystem system, string group)
    {
        var provider = ((ExtendedActorSystem)system).Provider;
        return address => AddressCache.TryParse(address, out var node) ? provider.ResolveActorRef(GroupPaths.ReplicaAt(node, group)) : null;
    }
}
