using System.Net;
using System.Net.Sockets;

namespace Akka.Smr.Cluster.Tests;

/// <summary>Allocates loopback ports that stay free until a test binds them, also while its node restarts.</summary>
/// <remarks>
/// The ports lie below the range from which the operating system assigns ports to connections. A process reserves a block of them by
/// listening on the block's first port until it exits, so tests that run side by side never get the same port.
/// </remarks>
internal static class FreePorts
{
    private const int First = 20_000;
    private const int End = 32_700;
    private const int BlockSize = 100;

    private static readonly Lock Gate = new();
    private static readonly List<TcpListener> Reservations = [];
    private static int _next = First;

    public static int[] Take(int count)
    {
        lock (Gate)
            return [.. Enumerable.Range(0, count).Select(_ => TakeOne())];
    }

    private static int TakeOne()
    {
        while (_next < End)
        {
            var port = _next++;
            var listener = TryListen(port);
            if (port % BlockSize != 0)
            {
                listener?.Dispose();
                if (listener is not null)
                    return port;
            }
            else if (listener is null)
            {
                _next = port + BlockSize;
            }
            else
            {
                Reservations.Add(listener);
            }
        }

        throw new InvalidOperationException($"All loopback ports from {First} to {End} are taken. End other test runs on this machine.");
    }

    private static TcpListener? TryListen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }
}
