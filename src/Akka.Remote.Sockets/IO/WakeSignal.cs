using System.Net;
using System.Net.Sockets;

namespace Akka.Remote.Sockets.IO;

/// <summary>Ends a wait in <c>Socket.Select</c> from another thread. A loopback connection does that on every operating system.</summary>
internal sealed class WakeSignal : IDisposable
{
    private readonly Socket _writer;

    // 1 from Set until Reset. Only the change to 1 sends a byte, so the send never blocks.
    private int _isSet;

    public WakeSignal()
    {
        var loopback = Socket.OSSupportsIPv4 ? IPAddress.Loopback : IPAddress.IPv6Loopback;
        using var listener = new Socket(loopback.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(loopback, 0));
        listener.Listen();
        _writer = new Socket(loopback.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            _writer.Connect(listener.LocalEndPoint!);

            // Another process may have connected first.
            while (!(Reader = listener.Accept()).RemoteEndPoint!.Equals(_writer.LocalEndPoint))
                Reader.Dispose();
        }
        catch
        {
            _writer.Dispose();
            throw;
        }
    }

    /// <summary>The socket that is readable while the signal is set.</summary>
    public Socket Reader { get; }

    public void Set()
    {
        if (Interlocked.Exchange(ref _isSet, 1) == 1)
            return;
        try
        {
            _writer.Send([1], SocketFlags.None, out _);
        }
        catch (ObjectDisposedException)
        {
            // The loop has ended.
        }
    }

    /// <summary>Resets the signal while <see cref="Reader"/> is readable. The caller must then read all shared state again.</summary>
    /// <returns>False if something else has closed the connection. The signal is then unusable.</returns>
    public bool TryReset()
    {
        var isConnected = Reader.Receive(stackalloc byte[1], SocketFlags.None, out _) == 1;
        Interlocked.Exchange(ref _isSet, 0);
        return isConnected;
    }

    public void Dispose()
    {
        _writer.Dispose();
        Reader.Dispose();
    }
}
