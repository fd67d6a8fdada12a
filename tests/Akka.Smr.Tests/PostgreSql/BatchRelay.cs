using System.Net;
using System.Net.Sockets;
using System.Text;
using Npgsql;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>A fault that a <see cref="BatchRelay"/> injects into the next batch.</summary>
public enum BatchFault
{
    /// <summary>The node freezes, and the server gets nothing of the batch.</summary>
    FreezeBeforeBatch,

    /// <summary>The node freezes, and the server gets all statements but the commit.</summary>
    FreezeBeforeCommit,

    /// <summary>The server commits, and the connection breaks instead of the reply.</summary>
    LoseReply,
}

/// <summary>Stands for the network between a node and its database.</summary>
internal sealed class BatchRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TaskCompletionSource _hasHit = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _hasThawed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private BatchFault? _fault;
    private volatile bool _isFrozen;

    public BatchRelay(string connectionString)
    {
        var parts = new NpgsqlConnectionStringBuilder(connectionString) { SslMode = SslMode.Disable };
        _listener.Start();
        _ = Accept(parts.Host!, parts.Port);
        parts.Host = "127.0.0.1";
        parts.Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        ConnectionString = parts.ConnectionString;
    }

    public string ConnectionString { get; }

    /// <summary>Returns a task that completes when the fault has hit a batch. A relay has only one fault.</summary>
    public Task Inject(BatchFault fault)
    {
        _fault = fault;
        return _hasHit.Task.WaitAsync(Polling.DefaultTimeout);
    }

    /// <summary>Delivers all that the frozen node has sent.</summary>
    public void Thaw() => _hasThawed.TrySetResult();

    public void Dispose()
    {
        Thaw();
        _listener.Dispose();
    }

    private async Task Accept(string host, int port)
    {
        while (true)
            _ = Forward(await _listener.AcceptTcpClientAsync(), host, port);
    }

    private async Task Forward(TcpClient accepted, string host, int port)
    {
        using var client = accepted;
        using var server = new TcpClient { NoDelay = true };
        await server.ConnectAsync(host, port);
        var losesReply = false;
        string? preparedCommit = null;
        await Task.WhenAny(CopyRequests(client.GetStream(), server.GetStream()), CopyReplies(server.GetStream(), client.GetStream()));

        // A batch has the text of its commit, or the name under which an earlier request has prepared that.
        int FindCommit(string request)
        {
            var text = request.IndexOf("COMMIT\0", StringComparison.Ordinal);
            if (text < 0)
                return preparedCommit is null ? -1 : request.IndexOf($"\0{preparedCommit}", StringComparison.Ordinal);
            if (!char.IsAsciiDigit(request[text - 2]))
                return text;
            preparedCommit = request[request.LastIndexOf("_p", text, StringComparison.Ordinal)..text];
            return -1;
        }

        async Task CopyRequests(NetworkStream from, NetworkStream to)
        {
            var buffer = new byte[1 << 16];
            while (await from.ReadAsync(buffer) is > 0 and var length)
            {
                var commit = FindCommit(Encoding.Latin1.GetString(buffer, 0, length));
                var fault = commit >= 0 && !_hasHit.Task.IsCompleted ? _fault : null;
                var sent = fault == BatchFault.FreezeBeforeCommit ? commit : 0;
                await to.WriteAsync(buffer.AsMemory(0, sent));
                if (fault is not null)
                {
                    losesReply = fault == BatchFault.LoseReply;
                    _isFrozen = !losesReply;
                    _hasHit.SetResult();
                }

                if (_isFrozen)
                    await _hasThawed.Task;
                await to.WriteAsync(buffer.AsMemory(sent, length - sent));
            }
        }

        async Task CopyReplies(NetworkStream from, NetworkStream to)
        {
            var buffer = new byte[1 << 16];
            while (await from.ReadAsync(buffer) is > 0 and var length)
            {
                if (!losesReply)
                    await to.WriteAsync(buffer.AsMemory(0, length));
                else if (buffer.AsSpan(0, length).IndexOf("COMMIT\0"u8) >= 0)
                    return;
            }
        }
    }
}
