using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Transport.Liveness;

/// <summary>
/// Coalesces the heartbeats of all active groups into one batch per destination node. Each heartbeat keeps its own group, term and round.
/// So the number of messages between two nodes does not grow with each group.
/// </summary>
internal sealed class HeartbeatCoalescer(ActorSystem system, IActorRef self)
{
    // This many heartbeats fit in a frame of any permitted size.
    private const int MaxHeartbeatsPerBatch = 200;

    private readonly SortedDictionary<Address, List<GroupHeartbeat>> _waiting = new(Address.Comparer);
    private readonly Dictionary<string, IActorRef> _replicas = new(StringComparer.Ordinal);
    private readonly Dictionary<(Address Node, string Group), IActorRef> _senders = [];

    /// <summary>True if no heartbeats are waiting.</summary>
    public bool IsEmpty => _waiting.Count == 0;

    /// <summary>Registers the local replica of a group.</summary>
    public void Register(string group, IActorRef replica) => _replicas[group] = replica;

    public void Add(SendHeartbeat beat)
    {
        if (!_waiting.TryGetValue(beat.To, out var waiting))
            _waiting[beat.To] = waiting = [];
        waiting.Add(beat.Heartbeat);
    }

    /// <summary>Sends the waiting heartbeats.</summary>
    public void Send()
    {
        foreach (var (node, beats) in _waiting)
        {
            foreach (var batch in beats.Chunk(MaxHeartbeatsPerBatch))
                MessageBatcher.Of(system).Tell(NodeLivenessActor.At(system, node), new HeartbeatBatch(batch), self);
        }

        _waiting.Clear();
    }

    /// <summary>Delivers each heartbeat to its group's replica, as if the remote replica had sent it.</summary>
    public void Deliver(HeartbeatBatch beats, Address from)
    {
        foreach (var (group, message) in beats.All)
        {
            if (_replicas.TryGetValue(group, out var replica))
                replica.Tell(message, SenderOf(from, group));
        }
    }

    private IActorRef SenderOf(Address node, string group)
    {
        if (!_senders.TryGetValue((node, group), out var sender))
            _senders[(node, group)] = sender = ((ExtendedActorSystem)system).Provider.ResolveActorRef(GroupPaths.ReplicaAt(node, group));
        return sender;
    }
}
