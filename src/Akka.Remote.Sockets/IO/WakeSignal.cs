using System.Net;
using System.Net.Sockets;

namespace Akka.Remote.Sockets.IO;

/// <summary>
/// Ends a wait in <c>Socket.Select</c> from another thread. A loopback connection does that on every operating system. On Linux it is an
/// abstract Unix domain socket, which is cheaper than TCP and needs no file.
/// </summary>
internal sealed class WakeSignal : IDisposable
{
    private readonly Socket _writer;

    // 1 from Set until Reset. Only the change to 1 sends a byte, so the send never blocks.
    private int _isSet;

    public WakeSignal()
        : this(usesTcp: !OperatingSystem.IsLinux())
    {
    }

    /// <param name="usesTcp">True for the portable implementation.</param>
    public WakeSignal(bool usesTcp)
    {
        using var listener = Bind(usesTcp);
        listener.Listen();
        _writer = Bind(usesTcp);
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

    private static Socket Bind(bool usesTcp)
    {
        EndPoint address = usesTcp
            ? new IPEndPoint(Socket.OSSupportsIPv4 ? IPAddress.Loopback : IPAddress.IPv6Loopback, 0)
            : new UnixDomainSocketEndPoint($"\0akka-sockets-{Guid.NewGuid():N}");
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            if (usesTcp)
                socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.NoDelay, true);
            socket.Bind(address);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
