namespace Akka.Remote.Sockets.Channels;

/// <summary>Consumes the input of a <see cref="SocketChannel"/>. It is called on the event loop's thread and must not block.</summary>
internal interface IByteReceiver
{
    /// <summary>The channel reads only while this is true. After it becomes true, call <see cref="SocketChannel.WakeLoop"/>.</summary>
    bool WantsBytes { get; }

    /// <summary>Receives the next bytes. An exception closes the channel.</summary>
    void OnBytes(ReadOnlySpan<byte> bytes);

    /// <summary>Called once, after the socket is closed.</summary>
    /// <param name="cause">The failure; null if either side closed the connection in order.</param>
    void OnClosed(Exception? cause);
}
