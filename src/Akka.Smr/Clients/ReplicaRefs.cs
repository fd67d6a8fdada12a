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
    private volatile Tuple<string, IActorRef>? _local;

    /// <summary>Returns the ref of the replica at an address; null if the address is invalid.</summary>
    public IActorRef? At(string address)
    {
        if (_local is var (own, replica) && own == address)
            return replica;
        if (_known.TryGetValue(address, out var known))
            return known;
        if (_known.Count >= MaxRemembered)
            _known.Clear();
        return _known[address] = resolve(address);
    }

    /// <summary>
    /// Sets or removes this node's replica, also for the calls that are running. All other refs are resolved again, because one to this
    /// node may point to an actor that has stopped, or that did not exist yet.
    /// </summary>
    public void SetLocal(string? address, IActorRef? replica)
    {
        _local = address is null || replica is null ? null : Tuple.Create(address, replica);
        _known.Clear();
    }

    /// <summary>Returns a resolver that uses the actor system's provider.</summary>
    public static Func<string, IActorRef?> In(ActorSystem system, string group)
    {
        var provider = ((ExtendedActorSystem)system).Provider;
        return address => AddressCache.TryParse(address, out var node) ? provider.ResolveActorRef(GroupPaths.ReplicaAt(node, group)) : null;
    }
}
