using Akka.Actor;
using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Server;
using Akka.Smr.Coordination.Etcd.Services;
using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Coordination.Etcd;

/// <summary>Serves etcd's clients in an ASP.NET application, beside whatever else it serves.</summary>
public static class EtcdEndpointExtensions
{
    /// <summary>Adds what <see cref="MapEtcd"/> needs. The <see cref="ActorSystem"/> must be among the services, as with <c>AddAkka</c>.</summary>
    /// <param name="services">The application's services.</param>
    public static IServiceCollection AddEtcd(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddGrpc();
        services.TryAddSingleton<AuthInterceptor>();
        services.TryAddSingleton(static provider =>
            Fronts.Open(provider.GetRequiredService<ActorSystem>(), provider.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping));
        return services
            .AddService<KvService>().AddService<WatchService>().AddService<LeaseService>().AddService<ClusterService>()
            .AddService<MaintenanceService>().AddService<AuthService>().AddService<LockService>().AddService<ElectionService>();
    }

    /// <summary>
    /// Serves etcd's v3 gRPC API. The server's address must speak HTTP/2: without TLS that takes <c>HttpProtocols.Http2</c>.
    /// <para>
    /// Say who may use it, by <c>RequireAuthorization</c> or <c>AllowAnonymous</c> on what is returned; until then every request is refused. Users in
    /// <c>akka.smr.coordination.etcd.users</c> are asked for their tokens in any case.
    /// </para>
    /// </summary>
    /// <param name="endpoints">The application, after <see cref="AddEtcd"/>.</param>
    /// <returns>All of its routes, for what is to hold for each of them.</returns>
    /// <exception cref="InvalidOperationException"><see cref="AddEtcd"/> was not called.</exception>
    public static IEndpointConventionBuilder MapEtcd(this IEndpointRouteBuilder endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        if (endpoints.ServiceProvider.GetService<IServiceProviderIsService>()?.IsService(typeof(EtcdServiceContext)) == false)
            throw new InvalidOperationException($"{nameof(MapEtcd)} needs services.{nameof(AddEtcd)}() before.");
        var routes = endpoints.MapGroup("");
        routes.MapGrpcService<KvService>();
        routes.MapGrpcService<WatchService>();
        routes.MapGrpcService<LeaseService>();
        routes.MapGrpcService<ClusterService>();
        routes.MapGrpcService<MaintenanceService>();
        routes.MapGrpcService<AuthService>();
        routes.MapGrpcService<LockService>();
        routes.MapGrpcService<ElectionService>();
        return routes;
    }

    private static IServiceCollection AddService<TService>(this IServiceCollection services)
        where TService : class
    {
        services.TryAddSingleton<TService>();
        services.AddOptions<GrpcServiceOptions<TService>>().Configure<EtcdServiceContext>(static (options, front) =>
        {
            options.Interceptors.Add<AuthInterceptor>();

            // Around the largest request there is a little more, and the store says in etcd's words what is too large.
            options.MaxReceiveMessageSize = front.Settings.MaxRequestBytes + (512 * 1024);
        });
        return services;
    }
}
