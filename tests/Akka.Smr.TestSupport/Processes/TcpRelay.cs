using System.Net;
using System.Net.Sockets;

namespace Akka.Smr.TestSupport.Processes;

/// <summary>Stands for the network in front of a node. Like TCP, it loses nothing of a connection that stays open.</summary>
public sealed class TcpRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _disposed = new();
    private volatile TaskCompletionSource _isForwarding = new();
    private int _accepted;
    private volatile int _silenced;

    public TcpRelay()
    {
        _isForwarding.SetResult();
        _listener.Start();
        _ = Accept(_disposed.Token);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>The port to which new connections are forwarded.</summary>
    public int Target { get; set; }

    public int Accepted => Volatile.Read(ref _accepted);

    public void Partition() => _isForwarding = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Heal() => _isForwarding.SetResult();

    /// <summary>Stops forwarding the present connections permanently, including their end.</summary>
    public void SilenceOpenConnections() => _silenced = Accepted;

    public void Dispose()
    {
        _disposed.Cancel();
        _disposed.Dispose();
        _listener.Dispose();
    }

    private async Task Accept(CancellationToken disposed)
    {
        while (true)
            _ = Forward(await _listener.AcceptTcpClientAsync(disposed), Interlocked.Increment(ref _accepted), disposed);
    }

    private async Task Forward(TcpClient accepted, int number, CancellationToken disposed)
    {
        using var client = accepted;
        using var server = new TcpClient { NoDelay = true };
        client.NoDelay = true;
        await _isForwarding.Task.WaitAsync(disposed);
        await server.ConnectAsync(IPAddress.Loopback, Target, disposed);
        await Task.WhenAny(Copy(client.GetStream(), server.GetStream()), Copy(server.GetStream(), client.GetStream()));
        await UntilForwarding();

        async Task Copy(NetworkStream from, NetworkStream to)
        {
            var buffer = new byte[65536];
            while (await from.ReadAsync(buffer, disposed) is > 0 and var length)
            {
                await UntilForwarding();
                await to.WriteAsync(buffer.AsMemory(0, length), disposed);
            }
        }

        Task UntilForwarding() => number <= _silenced ? Task.Delay(Timeout.Infinite, disposed) : _isForwarding.Task.WaitAsync(disposed);
    }
}
