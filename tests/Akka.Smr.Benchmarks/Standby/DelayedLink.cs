using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Akka.Smr.Benchmarks.Standby;

/// <summary>
/// A TCP proxy on loopback that stands for the network between two sites. It delays all bytes by the same time, keeps their order and
/// counts them. It loses nothing and does not limit the bandwidth. Each direction of a connection has its own two threads, so that the
/// delay does not depend on the thread pool.
/// </summary>
internal sealed class DelayedLink(TimeSpan oneWay) : IDisposable
{
    private const int BufferBytes = 256 << 10;

    private readonly ConcurrentQueue<Socket> _sockets = new();
    private readonly Direction _toStandby = new();
    private readonly Direction _toPrimary = new();

    /// <summary>The totals since the link was created.</summary>
    public LinkCounts Counts => new(
        Volatile.Read(ref _toStandby.Bytes), Volatile.Read(ref _toPrimary.Bytes),
        Volatile.Read(ref _toStandby.Chunks) + Volatile.Read(ref _toPrimary.Chunks),
        Volatile.Read(ref _toStandby.DelayTicks) + Volatile.Read(ref _toPrimary.DelayTicks));

    /// <summary>Opens a port for the other site's connections to a node.</summary>
    public void Expose(int port, int nodePort, bool isStandby)
    {
        var listener = NewSocket();
        listener.Bind(new IPEndPoint(IPAddress.Loopback, port));
        listener.Listen();
        RunUntilClosed(() =>
        {
            while (true)
                Connect(listener.Accept(), nodePort, isStandby ? _toStandby : _toPrimary, isStandby ? _toPrimary : _toStandby);
        });
    }

    public void Dispose()
    {
        while (_sockets.TryDequeue(out var socket))
            socket.Dispose();
    }

    private static void RunUntilClosed(Action work, Action? afterwards = null) => new Thread(() =>
    {
        try
        {
            work();
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            // A node has stopped, or the link was disposed.
        }

        afterwards?.Invoke();
    })
    { IsBackground = true, Name = "delayed-link" }.Start();

    private Socket NewSocket()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        _sockets.Enqueue(socket);
        return socket;
    }

    private void Connect(Socket caller, int nodePort, Direction toNode, Direction toCaller)
    {
        _sockets.Enqueue(caller);
        var node = NewSocket();
        try
        {
            caller.NoDelay = true;
            node.Connect(IPAddress.Loopback, nodePort);
        }
        catch (SocketException)
        {
            // The node is not running. The caller connects again later.
            caller.Dispose();
            node.Dispose();
            return;
        }

        Forward(caller, node, toNode);
        Forward(node, caller, toCaller);
    }

    private void Forward(Socket from, Socket to, Direction direction)
    {
        var inTransit = new BlockingCollection<(byte[] Bytes, long ReadAt)>();
        RunUntilClosed(Read, inTransit.CompleteAdding);
        RunUntilClosed(Write, to.Dispose);

        void Read()
        {
            var buffer = new byte[BufferBytes];
            while (from.Receive(buffer) is > 0 and var count)
                inTransit.Add((buffer[..count], Stopwatch.GetTimestamp()));
        }

        void Write()
        {
            foreach (var (bytes, readAt) in inTransit.GetConsumingEnumerable())
            {
                while (oneWay - Stopwatch.GetElapsedTime(readAt) is { Ticks: > 0 } left)
                    Thread.Sleep((int)Math.Ceiling(left.TotalMilliseconds));
                to.Send(bytes);
                Interlocked.Add(ref direction.Bytes, bytes.Length);
                Interlocked.Increment(ref direction.Chunks);
                Interlocked.Add(ref direction.DelayTicks, Stopwatch.GetElapsedTime(readAt).Ticks);
            }
        }
    }

    private sealed class Direction
    {
        public long Bytes;
        public long Chunks;
        public long DelayTicks;
    }
}

/// <summary>The traffic of a <see cref="DelayedLink"/>. The bytes are the TCP payload, including the framing of Akka.Remote.</summary>
/// <param name="ToStandby">The bytes from the primary to the standby.</param>
/// <param name="ToPrimary">The bytes in the other direction.</param>
/// <param name="Chunks">The number of reads from the sockets.</param>
/// <param name="DelayTicks">The sum of the actual delays of these chunks, in the ticks of <see cref="TimeSpan"/>.</param>
internal readonly record struct LinkCounts(long ToStandby, long ToPrimary, long Chunks, long DelayTicks)
{
    public static LinkCounts operator -(LinkCounts left, LinkCounts right) => new(
        left.ToStandby - right.ToStandby, left.ToPrimary - right.ToPrimary, left.Chunks - right.Chunks, left.DelayTicks - right.DelayTicks);
}
