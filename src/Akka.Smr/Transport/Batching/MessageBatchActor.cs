using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Compressing;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Serialization;

namespace Akka.Smr.Transport.Batching;

/// <summary>
/// Batches the messages of this node's groups per destination node, because an Akka.Remote message costs many times more than a message in
/// a batch. There is no timer: a batch takes the messages that are waiting in the mailbox.
/// <para>Only a node that runs this actor can read batches. A peer is probed with Akka.NET's <see cref="Identify"/>, which every version
/// answers. It is probed again after a disconnect, because an older version may have replaced it. Until it has replied, messages are sent
/// individually.</para>
/// </summary>
internal sealed class MessageBatchActor : UntypedActor
{
    // Larger arrays would soon go on the large object heap, and bring no further gain.
    private const int MaxBatchBytes = 64 * 1024;
    private const int MaxPendingProbes = 4096;

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(1);

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly Dictionary<Address, PeerBuffer> _buffers = [];
    private readonly Dictionary<Address, (long Number, TimeSpan At)> _pendingProbes = [];

    // The peer buffers that are not empty.
    private readonly List<PeerBuffer> _waiting = [];
    private readonly SmrSerializer _serializer;
    private readonly BatchDispatcher _dispatcher;
    private readonly long _maxBytes;
    private long _lastProbeId;

    public MessageBatchActor()
    {
        _serializer = new SmrSerializer(_system);
        _dispatcher = new BatchDispatcher(_system, Context.GetLogger());
        _maxBytes = Math.Min(MaxBatchBytes, FrameBudget.Of(_system)?.AvailableBytes ?? MaxBatchBytes);
    }

    public static Props Props() => Actor.Props.Create<MessageBatchActor>();

    protected override void PreStart() => _system.EventStream.Subscribe(Self, typeof(DisassociatedEvent));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SendBatched item when _buffers.TryGetValue(item.To.Path.Address, out var buffer):
                Add(buffer, item);
                break;
            case SendBatched item:
                item.To.Forward(item.Message);
                Probe(item.To.Path.Address);
                break;
            case MessageBatch batch:
                _dispatcher.Deliver(batch, Sender.Path.Address);
                break;
            case FlushBatch:
                SendAll();
                break;
            case ActorIdentity answer:
                OnIdentity(answer);
                break;
            case DisassociatedEvent lost:
                // Later messages are sent directly, and must not overtake the buffered ones.
                SendAll();
                _buffers.Remove(lost.RemoteAddress);
                _pendingProbes.Remove(lost.RemoteAddress);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Add(PeerBuffer buffer, SendBatched sent)
    {
        BatchedMessage item;
        try
        {
            item = new BatchedMessage(
                ActorEndpoint.Of(sent.To),
                ActorEndpoint.Of(Sender),
                _serializer.Manifest(sent.Message),
                _serializer.ToBinary(sent.Message));
        }
        catch (SerializationException failure)
        {
            Context.GetLogger().Error(failure, "Dropped a message to {0} that cannot be serialized: {1}", sent.To, failure.Message);
            return;
        }

        if (_waiting.Count == 0)
            Self.Tell(FlushBatch.Instance);
        if (buffer.IsEmpty)
            _waiting.Add(buffer);
        buffer.Add(item);
    }

    private void SendAll()
    {
        foreach (var buffer in _waiting)
            buffer.Send();
        _waiting.Clear();
    }

    private void Probe(Address node)
    {
        var now = _system.Scheduler.MonotonicClock;
        var wasProbed = _pendingProbes.TryGetValue(node, out var probe);
        if (wasProbed && now - probe.At < ProbeInterval)
            return;
        if (_pendingProbes.Count >= MaxPendingProbes)
            _pendingProbes.Clear();

        // The probe id stays the same until a disconnect. So a slow reply is accepted, but a reply from before the disconnect is not.
        var number = wasProbed ? probe.Number : ++_lastProbeId;
        _pendingProbes[node] = (number, now);
        Context.ActorSelection(GroupPaths.BatcherAt(node)).Tell(new Identify(number), Self);
    }

    private void OnIdentity(ActorIdentity answer)
    {
        if (answer.Subject?.Path.Address is not { } node || !_pendingProbes.TryGetValue(node, out var probe)
            || !probe.Number.Equals(answer.MessageId))
            return;
        _pendingProbes.Remove(node);
        _buffers[node] = new PeerBuffer(
            _system.Provider.ResolveActorRef(GroupPaths.BatcherAt(node)), Self, _maxBytes, MessageCompressor.Of(_system));
    }
}
