using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using Akka.Smr.Observability;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>
/// The mailbox of a proxy. Akka.NET takes no span from a sender to an actor, and only here does anything run on the sender's thread: so
/// the message is put into a <see cref="TracedMessage"/>, if somebody traces.
/// </summary>
internal sealed class TracedMailbox : MailboxType, IProducesMessageQueue<UnboundedMessageQueue>
{
    /// <summary>Where the configuration has it.</summary>
    public const string Id = "akka.actor.mailbox.smr-proxy";

    /// <summary>Called by Akka.NET with the section.</summary>
    public TracedMailbox(Actor.Settings settings, Config config)
        : base(settings, config)
    {
    }

    /// <inheritdoc />
    public override IMessageQueue Create(IActorRef owner, ActorSystem system) => new Queue();

    private sealed class Queue : UnboundedMessageQueue, IMessageQueue
    {
        void IMessageQueue.Enqueue(IActorRef receiver, Envelope envelope)
        {
            if (SmrTracing.CallersSpan is { } caller && envelope.Message is not IAutoReceivedMessage)
                envelope = new Envelope(new TracedMessage(envelope.Message, caller.Context), envelope.Sender);
            Enqueue(receiver, envelope);
        }
    }
}

/// <summary>A message to a proxy, and the span in which it was sent.</summary>
internal sealed record TracedMessage(object Message, ActivityContext Caller) : IWrappedMessage, ILocalMessage;
