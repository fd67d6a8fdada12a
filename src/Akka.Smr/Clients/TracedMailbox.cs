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
/// They never overtake each other, so a caller gets them in the order in which the replica has sent them.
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

        // The replies in _messages. Each is older than all in _replies, and has few messages ahead of it.
        private int _repliesInLine;

        public bool HasMessages => !_messages.IsEmpty || !_replies.IsEmpty;

        public int Count => _messages.Count + _replies.Count;

        public void Enqueue(IActorRef receiver, Envelope envelope)
        {
            if (envelope.Message is ReplyBatch)
                EnqueueReply(envelope);
            else if (SmrTracing.CallersSpan is { } caller && envelope.Message is not IAutoReceivedMessage)
                _messages.Enqueue(new Envelope(new TracedMessage(envelope.Message, caller.Context), envelope.Sender));
            else
                _messages.Enqueue(envelope);
        }

        public bool TryDequeue(out Envelope envelope)
        {
            if (!_replies.IsEmpty && Volatile.Read(ref _repliesInLine) == 0)
                return _replies.TryDequeue(out envelope);
            if (!_messages.TryDequeue(out envelope))
                return false;
            if (envelope.Message is ReplyBatch)
                Interlocked.Decrement(ref _repliesInLine);
            return true;
        }

        public void CleanUp(IActorRef owner, IMessageQueue deadletters)
        {
            while (TryDequeue(out var envelope))
                deadletters.Enqueue(owner, envelope);
        }

        private void EnqueueReply(Envelope envelope)
        {
            if (!_replies.IsEmpty || _messages.Count > MaxAheadOfReply)
            {
                _replies.Enqueue(envelope);
                return;
            }

            Interlocked.Increment(ref _repliesInLine);
            _messages.Enqueue(envelope);
        }
    }
}

/// <summary>A message to a proxy, and the span in which it was sent.</summary>
internal sealed record TracedMessage(object Message, ActivityContext Caller) : IWrappedMessage, ILocalMessage;
