namespace Akka.Smr.Transport.Addressing;

/// <summary>A connection whose handshake has arrived, as <see cref="OpenConnections"/> knows it. Thread-safe.</summary>
/// <param name="peer">The address that the other node advertises.</param>
/// <param name="uid">The uid of the other node's actor system.</param>
/// <param name="isOutbound">True if this node has opened the connection.</param>
/// <param name="close">Closes the connection.</param>
internal sealed class OpenConnection(string peer, ulong? uid, bool isOutbound, Action close)
{
    private volatile bool _hasFrame;
    private volatile bool _hasReturnPath;
    private volatile bool _hasLostReply;

    public string Peer => peer;

    public ulong? Uid => uid;

    public bool IsOutbound => isOutbound;

    public void Close() => close();

    /// <summary>Notes that this node has had an outbound connection to the sender of this inbound one.</summary>
    public void OnReturnPath() => _hasReturnPath = true;

    /// <summary>Notes that this node has failed to connect to the sender of this inbound connection.</summary>
    public void OnReturnPathFailed() => _hasLostReply = true;

    /// <summary>Notes a received frame. Returns true if it shows that the peer is running, although this node cannot reach it.</summary>
    public bool OnFrame()
    {
        _hasFrame = true;
        if (!_hasLostReply)
            return false;
        _hasLostReply = false;
        return !_hasReturnPath;
    }

    /// <summary>Returns true if no frame has arrived since the previous call.</summary>
    public bool WasSilent()
    {
        if (!_hasFrame)
            return true;
        _hasFrame = false;
        return false;
    }
}
