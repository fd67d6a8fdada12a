using System.Net;
using Akka.Actor;
using Akka.Hosting;
using Akka.Http.Dsl;
using Akka.Management.Cluster.Bootstrap;
using Akka.Management.Dsl;
using Ceen.Httpd;

namespace Kiosk;

/// <summary>Starts Cluster Bootstrap, whose discovery the test puts into the configuration.</summary>
internal static class TestBootstrap
{
    public static AkkaConfigurationBuilder WithTestBootstrap(
        this AkkaConfigurationBuilder akka, string serviceName, int requiredContactPoints) => akka
        .WithClusterBootstrap(serviceName: serviceName, requiredContactPoints: requiredContactPoints, autoStart: false)
        .StartActors(static (system, _) => Start(system));

    /// <summary>Binds Akka.Management's own routes. It cannot do that itself with the version of Ceen.Httpd that is pinned here.</summary>
    private static Task Start(ActorSystem system)
    {
        var stop = new CancellationTokenSource();
        system.RegisterOnTermination(stop.Cancel);
        var endpoint = new IPEndPoint(IPAddress.Loopback, system.Settings.Config.GetInt("akka.management.http.port"));
        var server = new ServerConfig { Router = new AkkaRouter(system, AkkaManagement.Get(system).Routes()) };
        _ = HttpServer.ListenAsync(endpoint, false, server, stop.Token);
        return ClusterBootstrap.Get(system).Start();
    }
}
