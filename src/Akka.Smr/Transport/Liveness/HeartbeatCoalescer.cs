using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Transport.Liveness;

/// <summary>
/// Carries the heartbeats of all groups that are awake: those to one node in one packet, each with its own group, term and round. So what a
/// pair of nodes says to each other does not grow with their groups.
/// </summary>
internal sealed class HeartbeatCoalescer(ActorSystem system, IActorRef self)
{
    // So many fit a frame, whatever its limit is.
    private const int MostInPacket = 200;

    private readonly SortedDictionary<Address, List<Beat>> _waiting = new(Address.Comparer);
    private readonly Dictionary<string, IActorRef> _hosted = new(StringComparer.Ordinal);
    private readonly Dictionary<(Address Node, string Group), IActorRef> _senders = [];

    /// <summary>Whether nothing waits.</summary>
    public bool IsEmpty => _waiting.Count == 0;

    /// <summary>A group's replica runs here.</summary>
    public void Host(string group, IActorRef replica) => _hosted[group] = replica;

    public void Add(SendBeat beat)
    {
        if (!_waiting.TryGetValue(beat.To, out var waiting))
            _waiting[beat.To] = waiting = [];
        waiting.Add(beat.Beat);
    }

    /// <summary>Sends what waits.</summary>
    public void Send()
    {
        foreach (var (node, beats) in _waiting)
        {
            foreach (var packet in beats.Chunk(MostInPacket))
                MessageBatcher.Of(system).Tell(NodeLivenessActor.At(system, node), new HeartbeatBatch(packet), self);
        }

        _waiting.Clear();
    }

    /// <summary>Gives each group's replica its own, as if the other replica had sent it.</summary>
    public void Deliver(HeartbeatBatch beats, Address from)
    {
        foreach (var (group, message) in beats.All)
        {
            if (_hosted.TryGetValue(group, out var replica))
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
