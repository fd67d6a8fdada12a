using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;

namespace Akka.Smr.Transport.Batching;

/// <summary>The way to a node that reads packets, and the one that is being filled for it.</summary>
/// <param name="post">That node's.</param>
/// <param name="self">This node's.</param>
/// <param name="maxBytes">Of a packet; a single larger letter goes alone.</param>
internal sealed class PeerBuffer(IActorRef post, IActorRef self, long maxBytes)
{
    private readonly List<BatchedMessage> _letters = [];
    private long _bytes;

    public bool IsEmpty => _letters.Count == 0;

    public void Add(in BatchedMessage letter)
    {
        var bytes = MessageBatchCodec.MostBytesOf(letter);
        if (!IsEmpty && _bytes + bytes > maxBytes)
            Send();
        _letters.Add(letter);
        _bytes += bytes;
    }

    public void Send()
    {
        post.Tell(new MessageBatch(_letters.ToArray()), self);
        _letters.Clear();
        _bytes = 0;
    }
}
