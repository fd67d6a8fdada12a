namespace Akka.Remote.Sockets.Channels;

/// <summary>The settings of a <see cref="SocketChannel"/>.</summary>
/// <param name="SendQueueBytes">The size of the send queue from which a stalled channel has no room.</param>
/// <param name="StallTimeout">The time without a sent byte after which a channel with a queue is stalled.</param>
/// <param name="Batches">If true, the event loop sends a burst of writes with fewer system calls.</param>
/// <param name="CloseTimeout">The maximum time for an orderly close.</param>
internal sealed record ChannelOptions(int SendQueueBytes, TimeSpan StallTimeout, bool Batches, TimeSpan CloseTimeout)
{
    /// <summary>The limit of any send queue. A full queue and one more frame must fit in an array, with room to spare.</summary>
    public const int MaxSendQueueBytes = 256 << 20;

    private const int BacklogFactor = 16;

    /// <summary>
    /// Returns true if a queue may grow. Akka.Remote serializes a refused message again at each retry, and its retries multiply while a
    /// connection alternates between taking and refusing messages. So a peer that is slow, but reads, may have a longer queue.
    /// </summary>
    /// <param name="queuedBytes">The size of the queue.</param>
    /// <param name="idle">The time for which the queue has not moved.</param>
    public bool HasRoom(int queuedBytes, TimeSpan idle) =>
        queuedBytes < (idle < StallTimeout ? Math.Min((long)BacklogFactor * SendQueueBytes, MaxSendQueueBytes) : SendQueueBytes);
}
