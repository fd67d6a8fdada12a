using System.Net;
using System.Net.Sockets;

namespace Akka.Smr.Hosting.Tests.ExistingCluster;

/// <summary>
/// Relays in front of the nodes, which can cut off some nodes from the others. Like TCP, a partition delays the data of an open connection
/// and loses none. A new connection across it fails.
/// </summary>
internal sealed class PartitionedNetwork : IDisposable
{
    private readonly int[] _publicPorts;
    private readonly int[] _boundPorts;
    private readonly TcpListener[] _listeners;
    private readonly CancellationTokenSource _disposed = new();
    private volatile Cut _cut = new([]);

    public PartitionedNetwork(int nodes)
    {
        _publicPorts = [.. FreePorts.Take(nodes).Order()];
        _boundPorts = FreePorts.Take(nodes);
        _listeners = [.. _publicPorts.Select(static port => new TcpListener(IPAddress.Loopback, port))];
        for (var node = 0; node < nodes; node++)
        {
            _listeners[node].Start();
            _ = Accept(node, _disposed.Token);
        }
    }

    /// <summary>Returns the port in a node's address. The ports ascend with the nodes' numbers.</summary>
    public int PublicPortOf(int node) => _publicPorts[node];

    public int BoundPortOf(int node) => _boundPorts[node];

    public void CutOff(int[] nodes) => _cut = new Cut(nodes);

    public void Heal() => Interlocked.Exchange(ref _cut, new Cut([])).Healed.SetResult();

    public void Dispose()
    {
        _disposed.Cancel();
        _disposed.Dispose();
        Array.ForEach(_listeners, static listener => listener.Dispose());
    }

    private async Task Accept(int node, CancellationToken disposed)
    {
        while (true)
            _ = Forward(await _listeners[node].AcceptTcpClientAsync(disposed), node, disposed);
    }

    private async Task Forward(TcpClient accepted, int target, CancellationToken disposed)
    {
        using var client = accepted;
        var handshake = await ReadFrame(client.GetStream(), disposed);
        var source = Array.FindIndex(_publicPorts, port => handshake.AsSpan().IndexOf(EncodedAddress(port)) >= 0);
        if (source < 0 || _cut.Separates(source, target))
            return;
        using var server = new TcpClient { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, _boundPorts[target], disposed);
        await server.GetStream().WriteAsync(handshake, disposed);
        await Task.WhenAny(Copy(client.GetStream(), server.GetStream()), Copy(server.GetStream(), client.GetStream()));
        await UntilConnected();

        async Task Copy(NetworkStream from, NetworkStream to)
        {
            var buffer = new byte[16 * 1024];
            while (await from.ReadAsync(buffer, disposed) is > 0 and var length)
            {
                await UntilConnected();
                await to.WriteAsync(buffer.AsMemory(0, length), disposed);
            }
        }

        Task UntilConnected() =>
            _cut is var cut && cut.Separates(source, target) ? cut.Healed.Task.WaitAsync(disposed) : Task.CompletedTask;
    }

    /// <summary>Reads a frame of Akka.Remote, including its length.</summary>
    private static async Task<byte[]> ReadFrame(NetworkStream stream, CancellationToken disposed)
    {
        var frame = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(frame, disposed);
        Array.Resize(ref frame, sizeof(int) + BitConverter.ToInt32(frame));
        await stream.ReadExactlyAsync(frame.AsMemory(sizeof(int)), disposed);
        return frame;
    }

    /// <summary>Returns the sender's host and port as a handshake has them. The port is Protobuf's field 3, here of three bytes.</summary>
    private static byte[] EncodedAddress(int port) =>
        [.. "127.0.0.1"u8, 3 << 3, (byte)(port | 0x80), (byte)((port >> 7) | 0x80), (byte)(port >> 14)];

    private sealed class Cut(int[] nodes)
    {
        public TaskCompletionSource Healed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool Separates(int one, int other) => nodes.Contains(one) != nodes.Contains(other);
    }
}
