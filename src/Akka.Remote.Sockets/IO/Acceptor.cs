using System.Net.Sockets;
using Akka.Event;

namespace Akka.Remote.Sockets.IO;

/// <summary>Accepts connections on a listening socket.</summary>
/// <param name="socket">A listening, non-blocking socket. The acceptor closes it.</param>
/// <param name="accepted">Takes over each accepted socket.</param>
/// <param name="log">Receives the failures to accept.</param>
internal sealed class Acceptor(Socket socket, Action<Socket> accepted, ILoggingAdapter log) : ISelectable
{
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(1);

    private volatile bool _isEnabled;
    private DueTime _pausedUntil;
    private bool _isClosed;

    public Socket Socket => socket;

    /// <summary>Starts accepting. Until then, connections wait in the backlog. The caller must wake the loop.</summary>
    public void Enable() => _isEnabled = true;

    public Interest Prepare() =>
        _isClosed ? Interest.Closed
        : _pausedUntil.HasPassed ? new Interest(_isEnabled, Writes: false, DueTime.None)
        : new Interest(Reads: false, Writes: false, _pausedUntil);

    public void OnReadable(Span<byte> buffer) => accepted(socket.Accept());

    public void OnWritable() => throw new InvalidOperationException("A listening socket is never written.");

    public void Stop()
    {
        _isClosed = true;
        socket.Dispose();
    }

    public void OnFailure(Exception failure)
    {
        // The client has given up before it was accepted.
        if (failure is SocketException
            {
                SocketErrorCode: SocketError.WouldBlock or SocketError.ConnectionAborted or SocketError.ConnectionReset,
            })
            return;

        // For example, the process is out of file descriptors. The socket stays readable, so an immediate retry would spin.
        _pausedUntil = DueTime.After(PauseAfterFailure);
        log.Error(failure, "The socket transport cannot accept a connection, and retries in {0}.", PauseAfterFailure);
    }
}
