using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>
/// The mailbox of a proxy. Akka.NET does not propagate a sender's span to an actor, and the mailbox is the only code that runs on the
/// sender's thread. It therefore wraps the message in a <see cref="TracedMessage"/> when tracing is active.
/// </summary>
/// <remarks>
/// Replies overtake a burst of requests. The group would otherwise be idle while the proxy takes the burst in, and would seem to be slow.
/// </remarks>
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

    private sealed class Queue : IMessageQueue
    {
        private const int MaxAheadOfReply = 128;

        private readonly ConcurrentQueue<Envelope> _messages = new();
        private readonly ConcurrentQueue<Envelope> _replies = new();

        public bool HasMessages => !_messages.IsEmpty || !_replies.IsEmpty;

        public int Count => _messages.Count + _replies.Count;

        public void Enqueue(IActorRef receiver, Envelope envelope)
        {
            if (envelope.Message is ReplyBatch && _messages.Count > MaxAheadOfReply)
                _replies.Enqueue(envelope);
            else if (SmrTracing.CallersSpan is { } caller && envelope.Message is not IAutoReceivedMessage)
                _messages.Enqueue(new Envelope(new TracedMessage(envelope.Message, caller.Context), envelope.Sender));
            else
                _messages.Enqueue(envelope);
        }

        public bool TryDequeue(out Envelope envelope) => _replies.TryDequeue(out envelope) || _messages.TryDequeue(out envelope);

        public void CleanUp(IActorRef owner, IMessageQueue deadletters)
        {
            while (TryDequeue(out var envelope))
                deadletters.Enqueue(owner, envelope);
        }
    }
}

/// <summary>A message to a proxy, and the span in which it was sent.</summary>
internal sealed record TracedMessage(object Message, ActivityContext Caller) : IWrappedMessage, ILocalMessage;
