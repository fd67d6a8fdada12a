using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Shared.Listeners;
using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Settings;
using Akka.Smr.Observability;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Coordination.Etcd.Server;

/// <summary>A dedicated web server that ignores the application's settings and does not handle process signals.</summary>
internal sealed class EtcdWebServer
{
    /// <summary>A client holds one stream for each lock that it waits for, and must still be able to release another lock.</summary>
    private const int StreamsPerConnection = 10_000;

    /// <summary>Shorter than the coordinated shutdown phase in which the server stops, which is 5 s by default.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(2);

    private readonly Lazy<Task<Done>> _stopping;

    private EtcdWebServer(WebApplication application, Uri address) =>
        (_stopping, Address) = (new Lazy<Task<Done>>(() => Stop(application)), address);

    public Uri Address { get; }

    /// <summary>
    /// Starts the server. Throws <see cref="ConfigurationException"/> if listening on the endpoint is not allowed or fails.
    /// </summary>
    public static EtcdWebServer Start(ActorSystem system)
    {
        var settings = EtcdSettings.Create(system.Settings.Config);
        var endpoint = new IPEndPoint(ListenEndpoint.AddressOf(settings), settings.Port);
        var application = Build(system, endpoint, settings);
        try
        {
            // Start on the thread pool, because the thread that creates the actor system may have a synchronization context that would
            // deadlock.
            Task.Run(() => application.StartAsync()).GetAwaiter().GetResult();
        }
        catch (Exception bindFailure) when (bindFailure is IOException or SocketException)
        {
            throw new ConfigurationException(
                $"{EtcdSettings.Path}.port = {settings.Port}: cannot listen on this port at {settings.Hostname}. {bindFailure.Message}",
                bindFailure);
        }

        var address = new Uri(application.Urls.Single());
        Logging.GetLogger(system, typeof(EtcdServer)).Info("Serving etcd clients on {0}.", address);
        return new EtcdWebServer(application, address);
    }

    /// <summary>Ends all streams and stops listening. Idempotent.</summary>
    public Task<Done> Stop() => _stopping.Value;

    private static async Task<Done> Stop(WebApplication application)
    {
        using var timeout = new CancellationTokenSource(ShutdownTimeout);
        await application.StopAsync(timeout.Token).ConfigureAwait(false);
        await application.DisposeAsync().ConfigureAwait(false);
        return Done.Instance;
    }

    private static WebApplication Build(ActorSystem system, IPEndPoint endpoint, EtcdSettings settings)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<IHostLifetime, NoSignalHostLifetime>().AddSingleton(system).AddRouting().AddLogging().AddEtcd();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server =>
        {
            server.AddServerHeader = false;
            server.AllowAlternateSchemes = !settings.Tls.IsOn;
            server.Limits.Http2.MaxStreamsPerConnection = StreamsPerConnection;
            server.RequestHeaderEncodingSelector = AuthorityEncoding.For;
            server.Limits.Http2.KeepAlivePingDelay = TimeSpan.FromSeconds(30);

            // Streams may be idle for days, and one slow stream must not close a client's other streams.
            (server.Limits.MinRequestBodyDataRate, server.Limits.MinResponseDataRate) = (null, null);
            server.Listen(endpoint, listen =>
            {
                listen.Protocols = HttpProtocols.Http1AndHttp2;
                var limit = new ConnectionLimit(settings.MaxConnections, AuditTrail.Of(system));
                listen.Use(next => connection => limit.Serve(connection, next));
                listen.Use(next => connection => next(new GracefulConnection(connection)));
                if (!settings.Tls.IsOn)
                    listen.Use(next => connection => CleartextHttp2.Detect(connection, next, server.Limits.KeepAliveTimeout));
                var certificates = settings.Tls.IsOn ? new Certificates(settings.Tls, $"{EtcdSettings.Path}.tls") : null;
                certificates?.RefusePeerAuthority(system);
                certificates?.Warn = warning => system.Log.Warning("{0}", warning);
                certificates?.Refused = (caller, address) =>
                    AuditTrail.Of(system).Refuse(caller, address, "etcd's port: it needs a certificate from tls.client-authorities");
                certificates?.Secure(listen);
                certificates?.PublishExpiry(listen.ApplicationServices, "etcd");
            });
        });
        var application = builder.Build();
        application.UseRouting();

        // Access is controlled by the etcd settings.
        var routes = application.MapGroup("").AllowAnonymous();
        if (settings.Tls.RequiresClientCertificate)
            routes.WithMetadata(Credentials.VerifiedCertificates);
        routes.MapEtcd();
        routes.MapEtcdGateway();
        return application;
    }
}
