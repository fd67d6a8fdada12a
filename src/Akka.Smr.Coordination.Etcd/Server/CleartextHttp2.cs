using System.Buffers;
using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Akka.Smr.Coordination.Etcd.Server;

/// <summary>
/// Lets one port without TLS serve both HTTP/1.1 and HTTP/2. Kestrel chooses between them only by the result of a TLS handshake, so a
/// connection that starts with HTTP/2's preface is given the features of such a result. The server must allow alternate schemes.
/// </summary>
internal sealed class CleartextHttp2 : ITlsConnectionFeature, ITlsApplicationProtocolFeature
{
    public X509Certificate2? ClientCertificate { get; set; }

    public ReadOnlyMemory<byte> ApplicationProtocol => SslApplicationProtocol.Http2.Protocol;

    private static ReadOnlySpan<byte> Preface => "PRI "u8;

    /// <summary>Waits for the first bytes of a connection, and passes it on. A connection that stays silent is closed.</summary>
    public static async Task Detect(ConnectionContext connection, ConnectionDelegate next, TimeSpan timeout)
    {
        var stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        try
        {
            using var silent = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            silent.CancelAfter(timeout);
            if (await HasPreface(connection.Transport.Input, silent.Token).ConfigureAwait(false))
            {
                var negotiated = new CleartextHttp2();
                connection.Features.Set<ITlsConnectionFeature>(negotiated);
                connection.Features.Set<ITlsApplicationProtocolFeature>(negotiated);
            }
        }
        catch (Exception closed) when (closed is OperationCanceledException or IOException)
        {
            return;
        }

        await next(connection).ConfigureAwait(false);
    }

    public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) => Task.FromResult(ClientCertificate);

    private static async Task<bool> HasPreface(PipeReader input, CancellationToken cancellationToken)
    {
        var start = (await input.ReadAtLeastAsync(Preface.Length, cancellationToken).ConfigureAwait(false)).Buffer;
        var hasPreface = new SequenceReader<byte>(start).IsNext(Preface);
        input.AdvanceTo(start.Start);
        return hasPreface;
    }
}
