using Akka.Actor;
using Akka.Smr.Protocol.Compressing;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;

namespace Akka.Smr.Transport.Batching;

/// <summary>The batch that is being filled for one node that accepts batches.</summary>
/// <param name="remoteBatcher">The message batch actor of that node.</param>
/// <param name="self">The message batch actor of this node.</param>
/// <param name="maxBytes">The maximum size of a batch. A larger message is sent alone.</param>
/// <param name="compressor">Compresses the batch as a whole if the node is distant.</param>
internal sealed class PeerBuffer(IActorRef remoteBatcher, IActorRef self, long maxBytes, MessageCompressor compressor)
{
    private readonly List<BatchedMessage> _messages = [];
    private long _bytes;

    public bool IsEmpty => _messages.Count == 0;

    public void Add(in BatchedMessage message)
    {
        var bytes = MessageBatchCodec.MaxBytesOf(message);
        if (!IsEmpty && _bytes + bytes > maxBytes)
            Send();
        _messages.Add(message);
        _bytes += bytes;
    }

    public void Send()
    {
        compressor.Tell(remoteBatcher, new MessageBatch(_messages.ToArray()), self, Traffic.Entries, (int)_bytes);
        _messages.Clear();
        _bytes = 0;
    }
}
