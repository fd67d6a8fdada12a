using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Coordination.Etcd.Settings;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Coordination.Etcd.Server;

/// <summary>A web server of its own, that reads none of the application's settings and leaves the process's signals alone.</summary>
internal sealed class Listener
{
    /// <summary>Clients hold a stream for each lock they wait for, and must be able to give another one back meanwhile.</summary>
    private const int StreamsPerConnection = 10_000;

    /// <summary>Shorter than the phase of the coordinated shutdown in which it stops, 5 s by default.</summary>
    private static readonly TimeSpan Farewell = TimeSpan.FromSeconds(2);

    private readonly Lazy<Task<Done>> _stopping;

    private Listener(WebApplication application, Uri address) => (_stopping, Address) = (new Lazy<Task<Done>>(() => Stop(application)), address);

    public Uri Address { get; }

    /// <summary>Throws <see cref="ConfigurationException"/> if it may not listen there, or can't.</summary>
    public static Listener Start(ActorSystem system)
    {
        var settings = EtcdSettings.Create(system.Settings.Config);
        var place = new IPEndPoint(ListenEndpoint.AddressOf(settings), settings.Port);
        var application = Build(system, place, settings);
        try
        {
            // Whoever makes an actor system may have a context that his thread would wait for.
            Task.Run(() => application.StartAsync()).GetAwaiter().GetResult();
        }
        catch (Exception taken) when (taken is IOException or SocketException)
        {
            throw new ConfigurationException($"{EtcdSettings.Path}.port = {settings.Port}: nobody can listen there on {settings.Hostname}. {taken.Message}", taken);
        }

        var address = new Uri(application.Urls.Single());
        Logging.GetLogger(system, typeof(EtcdServer)).Info("Clients of etcd are served on {0}.", address);
        return new Listener(application, address);
    }

    /// <summary>Ends all streams, and listens no more. It may be called again.</summary>
    public Task<Done> Stop() => _stopping.Value;

    private static async Task<Done> Stop(WebApplication application)
    {
        using var patience = new CancellationTokenSource(Farewell);
        await application.StopAsync(patience.Token).ConfigureAwait(false);
        await application.DisposeAsync().ConfigureAwait(false);
        return Done.Instance;
    }

    private static WebApplication Build(ActorSystem system, IPEndPoint place, EtcdSettings settings)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<IHostLifetime, SilentLifetime>().AddSingleton(system).AddRouting().AddLogging().AddEtcd();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server =>
        {
            server.AddServerHeader = false;
            server.Limits.Http2.MaxStreamsPerConnection = StreamsPerConnection;
            server.Limits.Http2.KeepAlivePingDelay = TimeSpan.FromSeconds(30);

            // Streams may be silent for days, and a slow one must not cost a client its others.
            (server.Limits.MinRequestBodyDataRate, server.Limits.MinResponseDataRate) = (null, null);
            server.Listen(place, listen =>
            {
                listen.Protocols = HttpProtocols.Http2;
                listen.Use(next => connection => next(new GracefulConnection(connection)));
                if (settings.Tls.IsOn)
                    listen.UseHttps(new Certificates(settings.Tls).Handshake);
            });
        });
        var application = builder.Build();
        application.UseRouting();

        // The settings have said who may come in.
        application.MapEtcd().WithMetadata(new Microsoft.AspNetCore.Authorization.AllowAnonymousAttribute());
        return application;
    }
}
