using System.Net;
using System.Net.Security;
using Akka.Smr.Byzantine.Chain;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Byzantine.Transport;

/// <summary>Runs a validator's own HTTP/2 server. The TLS handshake fails for a key that the roster lacks.</summary>
internal static class GrpcListener
{
    public static async Task<IAsyncDisposable> Start(IPEndPoint endpoint, GrpcNetwork network)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.KeepAliveTimeout = GrpcNetwork.KeepAlive;
            kestrel.Limits.Http2.MaxStreamsPerConnection = 1;
            kestrel.Limits.Http2.KeepAlivePingDelay = kestrel.Limits.Http2.KeepAlivePingTimeout = GrpcNetwork.KeepAlive;
            kestrel.Listen(endpoint, listen =>
            {
                listen.Protocols = HttpProtocols.Http2;
                listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => ValueTask.FromResult(TlsOf(network)) });
            });
        });
        builder.Services.AddSingleton(network).AddSingleton<IHostLifetime>(new EmbeddedLifetime()).AddGrpc(static grpc =>
        {
            grpc.MaxReceiveMessageSize = Limits.FrameBytes;
            grpc.CompressionProviders = [];
        });
        var server = builder.Build();
        try
        {
            server.MapGrpcService<GrpcNetwork>();
            await server.StartAsync().ConfigureAwait(false);
            return server;
        }
        catch
        {
            await server.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static SslServerAuthenticationOptions TlsOf(GrpcNetwork network) => new()
    {
        ServerCertificateContext = network.Certificate,
        ClientCertificateRequired = true,
        AllowTlsResume = false,
        CertificateChainPolicy = PeerCertificates.OfflinePolicy(),
        RemoteCertificateValidationCallback = (_, certificate, _, _) => network.OwnerOf(certificate) is not null,
    };

    /// <summary>Leaves the process's signals to the application.</summary>
    private sealed class EmbeddedLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
