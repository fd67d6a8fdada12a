using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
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
    private const int MaxPacketBytes = 64 * 1024;
    private const int MaxAsked = 4096;

    private static readonly TimeSpan AskingInterval = TimeSpan.FromSeconds(1);

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly Dictionary<Address, PeerBuffer> _routes = [];
    private readonly Dictionary<Address, (long Number, TimeSpan At)> _asked = [];

    // The peer buffers that are not empty.
    private readonly List<PeerBuffer> _waiting = [];
    private readonly SmrSerializer _serializer;
    private readonly BatchDispatcher _delivery;
    private readonly long _maxBytes;
    private long _questions;

    public MessageBatchActor()
    {
        _serializer = new SmrSerializer(_system);
        _delivery = new BatchDispatcher(_system);
        _maxBytes = Math.Min(MaxPacketBytes, FrameBudget.Of(_system)?.Room ?? MaxPacketBytes);
    }

    public static Props Props() => Actor.Props.Create<MessageBatchActor>();

    protected override void PreStart() => _system.EventStream.Subscribe(Self, typeof(DisassociatedEvent));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SendLetter letter when _routes.TryGetValue(letter.To.Path.Address, out var route):
                Add(route, letter);
                break;
            case SendLetter letter:
                letter.To.Forward(letter.Message);
                Ask(letter.To.Path.Address);
                break;
            case MessageBatch packet:
                Deliver(packet);
                break;
            case Flush:
                SendAll();
                break;
            case ActorIdentity answer:
                Hear(answer);
                break;
            case DisassociatedEvent lost:
                // Later messages are sent directly, and must not overtake the buffered ones.
                SendAll();
                _routes.Remove(lost.RemoteAddress);
                _asked.Remove(lost.RemoteAddress);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Add(PeerBuffer route, SendLetter sent)
    {
        BatchedMessage letter;
        try
        {
            letter = new BatchedMessage(ActorEndpoint.Of(sent.To), ActorEndpoint.Of(Sender), _serializer.Manifest(sent.Message), _serializer.ToBinary(sent.Message));
        }
        catch (SerializationException unfit)
        {
            Context.GetLogger().Error(unfit, "Dropped a message to {0} that cannot be serialized: {1}", sent.To, unfit.Message);
            return;
        }

        if (_waiting.Count == 0)
            Self.Tell(Flush.Instance);
        if (route.IsEmpty)
            _waiting.Add(route);
        route.Add(letter);
    }

    private void SendAll()
    {
        foreach (var route in _waiting)
            route.Send();
        _waiting.Clear();
    }

    private void Deliver(MessageBatch packet)
    {
        foreach (var letter in packet.Letters)
        {
            try
            {
                _delivery.Hand(letter, _serializer.FromBinary(letter.Message, letter.Manifest), Sender);
            }
            catch (SerializationException unreadable)
            {
                Context.GetLogger().Warning("Dropped a message from {0} to {1} that cannot be deserialized: {2}", Sender.Path.Address, letter.To.Name, unreadable.Message);
            }
        }
    }

    private void Ask(Address node)
    {
        var now = _system.Scheduler.MonotonicClock;
        var wasAsked = _asked.TryGetValue(node, out var question);
        if (wasAsked && now - question.At < AskingInterval)
            return;
        if (_asked.Count >= MaxAsked)
            _asked.Clear();

        // The probe id stays the same until a disconnect. So a slow reply is accepted, but a reply from before the disconnect is not.
        var number = wasAsked ? question.Number : ++_questions;
        _asked[node] = (number, now);
        Context.ActorSelection(GroupPaths.PostAt(node)).Tell(new Identify(number), Self);
    }

    private void Hear(ActorIdentity answer)
    {
        if (answer.Subject?.Path.Address is not { } node || !_asked.TryGetValue(node, out var question) || !question.Number.Equals(answer.MessageId))
            return;
        _asked.Remove(node);
        _routes[node] = new PeerBuffer(_system.Provider.ResolveActorRef(GroupPaths.PostAt(node)), Self, _maxBytes);
    }

    private sealed record Flush : ILocalMessage
    {
        public static Flush Instance { get; } = new();
    }
}
