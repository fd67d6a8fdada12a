namespace Akka.Remote.Sockets.IO;

/// <summary>The settings of a <see cref="SocketChannel"/>.</summary>
/// <param name="SendQueueBytes">The size of the send queue from which the channel has no room.</param>
/// <param name="Batches">If true, the event loop sends a burst of writes with fewer system calls.</param>
/// <param name="CloseTimeout">The maximum time for an orderly close.</param>
internal sealed record ChannelOptions(int SendQueueBytes, bool Batches, TimeSpan CloseTimeout);
