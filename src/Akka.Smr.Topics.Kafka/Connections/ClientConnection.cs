using System.Net.Security;
using System.Threading.RateLimiting;
using Akka.Shared.Listeners;
using Akka.Smr.Topics.Kafka.Handlers;
using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Connections;

/// <summary>
/// Serves one client's requests in order, with one command in flight. The produce requests that arrive meanwhile share the next command.
/// </summary>
internal sealed class ClientConnection : IDisposable
{
    /// <summary>Kafka's default, which clients expect.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan GroupingWait = TimeSpan.FromMilliseconds(2);

    /// <summary>A producer sends a transaction's offsets as soon as it has announced them.</summary>
    private static readonly TimeSpan OffsetsTimeout = TimeSpan.FromSeconds(3);

    private readonly Stream _stream;
    private readonly RequestQueue _queue;
    private readonly RequestGrouper _grouper;
    private readonly ClientSession _session;
    private readonly CancellationTokenSource _closing;

    // Ends the wait of a fetch or a join. Records that were sent before the disconnect are still stored.
    private readonly CancellationTokenSource _disconnected;

    public ClientConnection(
        Stream stream, ListenerContext listener, Passwords passwords, ConcurrencyLimiter memory, string address, CancellationToken stopping)
    {
        (_stream, _queue) = (stream, new RequestQueue(listener.Settings, memory));
        _grouper = new RequestGrouper(_queue.Requests, GroupingWait);
        _closing = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        _disconnected = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token);
        _session = new ClientSession(listener, passwords, new ClientPeer(address, stream as SslStream), _disconnected.Token);
    }

    /// <summary>Serves requests, and throws the reason why the connection must close.</summary>
    public async Task Run(SslServerAuthenticationOptions? tls)
    {
        _closing.CancelAfter(RequestQueue.TransferTimeout);
        if (tls is not null)
            await ((SslStream)_stream).AuthenticateAsServerAsync(tls, _closing.Token).ConfigureAwait(false);
        var reading = Read();
        try
        {
            do
            {
                CloseAfter(IdleTimeout);
                await WaitForRequest().ConfigureAwait(false);
                CloseAfter(Timeout.InfiniteTimeSpan);
                using var responses = new WireWriter();
                await ServeNext(responses).ConfigureAwait(false);
                CloseAfter(RequestQueue.TransferTimeout);
                if (!responses.Written.IsEmpty)
                    await _stream.WriteAsync(responses.Written, _closing.Token).ConfigureAwait(false);
            }
            while (_session.CloseReason is null);
            throw new InvalidDataException(_session.CloseReason);
        }
        finally
        {
            await _closing.CancelAsync().ConfigureAwait(false);
            await reading.ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        _queue.Dispose();
        _disconnected.Dispose();
        _closing.Dispose();
    }

    private async Task Read()
    {
        var buffered = new BufferedStream(_stream, RequestQueue.SmallBytes);
        await _queue.Fill(buffered, () => _session.Sasl.IsAuthenticated, _closing.Token).ConfigureAwait(false);
        await _disconnected.CancelAsync().ConfigureAwait(false);
    }

    private async Task WaitForRequest()
    {
        Task arrival = _queue.Requests.WaitToReadAsync(_closing.Token).AsTask();
        if (_session.Transactions.ExpectsOffsets)
        {
            await arrival.WaitAsync(OffsetsTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!arrival.IsCompleted)
                await _session.Transactions.RequireOffsets().ConfigureAwait(false);
        }

        await arrival.ConfigureAwait(false);
    }

    private async Task ServeNext(WireWriter responses)
    {
        var taken = await _grouper.Take().ConfigureAwait(false);
        try
        {
            await _session.Serve(taken.ConvertAll(static request => request.Bytes), responses).ConfigureAwait(false);
            _grouper.OnServed(taken);
        }
        finally
        {
            taken.ForEach(static request => request.Dispose());
        }
    }

    // Until the client has authenticated, no request extends its first deadline.
    private void CloseAfter(TimeSpan time)
    {
        if (_session.Sasl.IsAuthenticated)
            _closing.CancelAfter(time);
    }
}
