using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using Akka.Smr.Observability;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>
/// The mailbox of a proxy. Akka.NET does not propagate a sender's span to an actor, and the mailbox is the only code that runs on the
/// sender's thread. It therefore wraps the message in a <see cref="TracedMessage"/> when tracing is active.
/// </summary>
internal sealed class TracedMailbox : MailboxType, IProducesMessageQueue<UnboundedMessageQueue>
{
    /// <summary>The mailbox's configuration path.</summary>
    public const string Id = "akka.actor.mailbox.smr-proxy";

    /// <summary>Called by Akka.NET with the mailbox's configuration section.</summary>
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
