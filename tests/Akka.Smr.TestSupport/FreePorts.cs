using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Akka.Smr.TestSupport;

/// <summary>Allocates loopback ports that stay free until a test binds them, also while its node restarts.</summary>
/// <remarks>
/// Ports in the ephemeral range, which the operating system assigns to connections, are used only if no others are left. A process reserves
/// a block of ports by listening on the block's first port until it exits, so tests that run side by side never get the same port.
/// </remarks>
public static class FreePorts
{
    private const int First = 20_000;
    private const int End = 65_500;
    private const int BlockSize = 100;
    private const string LinuxRangeFile = "/proc/sys/net/ipv4/ip_local_port_range";

    private static readonly Lock Gate = new();
    private static readonly List<Socket> Reservations = [];
    private static readonly Queue<int> Reserved = [];

    public static int[] Take(int count)
    {
        lock (Gate)
            return [.. Enumerable.Range(0, count).Select(_ => TakeOne())];
    }

    private static int TakeOne()
    {
        while (true)
        {
            if (Reserved.Count == 0)
                ReserveBlock();
            var port = Reserved.Dequeue();

            // A child that another thread is starting has a copy of each socket until its exec. A listening copy would block the port.
            using var probe = TryBind(port, listens: false);
            if (probe is not null)
                return port;
        }
    }

    private static void ReserveBlock()
    {
        var (low, high) = EphemeralRange();
        var blocks = Enumerable.Range(0, (End - First) / BlockSize).Select(static block => First + (block * BlockSize));
        foreach (var start in blocks.OrderBy(start => start + BlockSize > low && start <= high))
        {
            if (TryBind(start, listens: true) is not { } reservation)
                continue;
            Reservations.Add(reservation);
            for (var port = start + 1; port < start + BlockSize; port++)
                Reserved.Enqueue(port);
            return;
        }

        throw new InvalidOperationException($"All loopback ports from {First} to {End} are taken. End other test runs on this machine.");
    }

    private static (int Low, int High) EphemeralRange() =>
        File.Exists(LinuxRangeFile) && File.ReadAllText(LinuxRangeFile).Trim().Split() is [var low, .., var high]
            ? (int.Parse(low, CultureInfo.InvariantCulture), int.Parse(high, CultureInfo.InvariantCulture))
            : (32_768, IPEndPoint.MaxPort);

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
