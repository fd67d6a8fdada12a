using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Threading.RateLimiting;
using Akka.Event;
using Akka.Shared;
using Akka.Shared.Listeners;
using Akka.Smr.Topics.Kafka.Handlers;
using Akka.Smr.Topics.Kafka.Settings;

namespace Akka.Smr.Topics.Kafka.Connections;

/// <summary>Accepts and secures connections until it is disposed. A failure closes only its own connection.</summary>
internal sealed class ConnectionAcceptor : IDisposable
{
    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LoginPenalty = TimeSpan.FromMilliseconds(100);

    private readonly CancellationTokenSource _stopping = new();
    private readonly TcpListener _socket;
    private readonly Certificates? _certificates;
    private readonly ListenerContext _context;
    private readonly Passwords _passwords;
    private readonly ConcurrencyLimiter _memory;
    private readonly IDisposable? _expiryGauge;
    private int _connections;

    public ConnectionAcceptor(TcpListener socket, Certificates? certificates, ListenerContext context, string name)
    {
        (_socket, _certificates, _context) = (socket, certificates, context);
        _passwords = new Passwords(context.Settings, static () => Task.Delay(LoginPenalty), TimeProvider.System.GetUtcNow);
        certificates?.Refused = (caller, address) =>
            context.Audit.Refuse(caller, address, "Kafka's port: it needs a certificate from tls.client-authorities");
        _memory = RequestQueue.Budget(context.Settings.MaxBufferedBytes);
        _expiryGauge = certificates is null ? null : CertificateExpiry.Publish(name, certificates.Expiry);
        _ = Task.Run(Accept);
    }

    /// <summary>Closes the port and all connections. Idempotent.</summary>
    public void Dispose()
    {
        _ = _stopping.CancelAsync();
        _socket.Dispose();
        _expiryGauge?.Dispose();
    }

    private async Task Accept()
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                var client = await _socket.AcceptSocketAsync().ConfigureAwait(false);
                _ = Task.Run(() => Serve(client));
            }
            catch (Exception failure) when (failure is SocketException or InvalidOperationException)
            {
                if (!_stopping.IsCancellationRequested)
                    _context.Warn($"Cannot accept a Kafka client: {failure.Message}");
                await Task.Delay(AcceptRetryDelay).ConfigureAwait(false);
            }
        }
    }

    private async Task Serve(Socket client)
    {
        var (count, peer) = (Interlocked.Increment(ref _connections), (IPEndPoint?)client.RemoteEndPoint);
        try
        {
            if (count > _context.Settings.MaxConnections)
                throw new InvalidDataException($"{KafkaSettings.Path}.max-connections = {_context.Settings.MaxConnections} is reached.");
            client.NoDelay = true;
            using Stream stream = _certificates is null ? new NetworkStream(client) : new SslStream(new NetworkStream(client));
            var address = $"{peer?.Address}";
            using var connection = new ClientConnection(stream, _context, _passwords, _memory, address, _stopping.Token);
            await connection.Run(_certificates?.For(address)).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is InvalidDataException or AuthenticationException || GroupFailures.Includes(failure))
        {
            _context.Warn($"Closed the connection of the Kafka client {peer}: {failure.Message}");
        }
        catch (Exception failure) when (failure is IOException or SocketException or OperationCanceledException)
        {
            _context.Log.Debug("The connection of the Kafka client {0} has ended: {1}", peer, failure.Message);
        }
        catch (Exception failure)
        {
            _context.Log.Error(failure, "Closed the connection of the Kafka client {0} after an unexpected error.", peer);
        }
        finally
        {
            Interlocked.Decrement(ref _connections);
            client.Dispose();
        }
    }
}
