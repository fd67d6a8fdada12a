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
/// Sends together what the groups of this node say to those of another, for a message of Akka.Remote costs many times what a letter in it
/// does. There is no timer: whatever waits in the mailbox joins.
/// <para>
/// Only a node that has this actor reads packets. It is asked by Akka's own <see cref="Identify"/>, which all versions answer, and asked again
/// when a connection has ended: an older version may have taken its place. Until it has answered, messages go one by one.
/// </para>
/// </summary>
internal sealed class MessageBatchActor : UntypedActor
{
    // Larger arrays would soon go to .NET's heap of large objects, and save nothing more.
    private const int MaxPacketBytes = 64 * 1024;
    private const int MaxAsked = 4096;

    private static readonly TimeSpan AskingInterval = TimeSpan.FromSeconds(1);

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly Dictionary<Address, PeerBuffer> _routes = [];
    private readonly Dictionary<Address, (long Number, TimeSpan At)> _asked = [];

    // The routes that are not empty.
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
                // What follows goes straight, and must not overtake.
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
            Context.GetLogger().Error(unfit, "A message to {0} is dropped: {1}", sent.To, unfit.Message);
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
                Context.GetLogger().Warning("A message from {0} to {1} is dropped: {2}", Sender.Path.Address, letter.To.Name, unreadable.Message);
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

        // The number stays until a connection ends: so a slow answer counts, and one from before that end does not.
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
