using System.Net;
using System.Net.Sockets;

namespace Akka.Smr.Hosting.Testing;

/// <summary>
/// Two loopback ports that stay free while their node is down. They lie below the range from which operating systems give ports to
/// connections. A listener on the port before them keeps other tests away, also those of other processes.
/// </summary>
internal sealed class ReservedPorts : IDisposable
{
    private const int First = 16_000;
    private const int BlockSize = 3;
    private const int Blocks = 1300;

    // A port that was just released may still have closing connections.
    private static int _lastBlock = Environment.ProcessId % Blocks;

    private readonly Socket _reservation;

    private ReservedPorts(Socket reservation, int start)
    {
        _reservation = reservation;
        Remoting = start + 1;
        Management = start + 2;
    }

    public int Remoting { get; }

    public int Management { get; }

    public static ReservedPorts Take()
    {
        for (var tries = 0; tries < Blocks; tries++)
        {
            var start = First + (Interlocked.Increment(ref _lastBlock) % Blocks * BlockSize);
            if (TryBind(start, listens: true) is not { } reservation)
                continue;
            var ports = new ReservedPorts(reservation, start);
            if (IsFree(ports.Remoting) && IsFree(ports.Management))
                return ports;
            ports.Dispose();
        }

        throw new IOException(
            $"No loopback port from {First} to {First + (Blocks * BlockSize)} is free. Dispose the clusters of earlier tests.");
    }

    public void Dispose() => _reservation.Dispose();

    private static bool IsFree(int port)
    {
        using var probe = TryBind(port, listens: false);
        return probe is not null;
    }

    private static Socket? TryBind(int port, bool listens)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            if (listens)
                socket.Listen();
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }
}
