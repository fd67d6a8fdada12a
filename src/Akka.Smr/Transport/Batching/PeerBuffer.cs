using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;

namespace Akka.Smr.Transport.Batching;

/// <summary>The batch that is being filled for one node that accepts batches.</summary>
/// <param name="post">The message batch actor of that node.</param>
/// <param name="self">The message batch actor of this node.</param>
/// <param name="maxBytes">The maximum size of a batch. A larger message is sent alone.</param>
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
