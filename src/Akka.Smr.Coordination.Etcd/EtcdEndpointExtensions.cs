using Akka.Actor;
using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Gateway;
using Akka.Smr.Coordination.Etcd.Server;
using Akka.Smr.Coordination.Etcd.Services;
using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Coordination.Etcd;

/// <summary>Adds the etcd API to an ASP.NET application, alongside its other endpoints.</summary>
public static class EtcdEndpointExtensions
{
    /// <summary>
    /// Registers the services that <see cref="MapEtcd"/> needs. The <see cref="ActorSystem"/> must also be registered, for example by
    /// <c>AddAkka</c>.
    /// </summary>
    /// <param name="services">The application's services.</param>
    public static IServiceCollection AddEtcd(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddGrpc();
        services.TryAddSingleton<AuthInterceptor>();
        services.TryAddSingleton<JsonGateway>();
        services.TryAddSingleton(static provider =>
            EtcdServiceContextFactory.Create(
                provider.GetRequiredService<ActorSystem>(), provider.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping));
        return services
            .AddService<KvService>().AddService<WatchService>().AddService<LeaseService>().AddService<ClusterService>()
            .AddService<MaintenanceService>().AddService<AuthService>().AddService<LockService>().AddService<ElectionService>();
    }

    /// <summary>
    /// Maps etcd's v3 gRPC API. The server must support HTTP/2, which without TLS requires <c>HttpProtocols.Http2</c>.
    /// <para>Call <c>RequireAuthorization</c> with a named policy or a role, or <c>AllowAnonymous</c>, on the result; otherwise every
    /// request is refused. If users are configured in <c>akka.smr.coordination.etcd.users</c>, or after <c>etcdctl auth enable</c>,
    /// clients must present a token in either case, and a policy that only demands a login suffices.</para>
    /// </summary>
    /// <param name="endpoints">The application, after <see cref="AddEtcd"/>.</param>
    /// <returns>A builder for conventions that apply to all etcd routes.</returns>
    /// <exception cref="InvalidOperationException"><see cref="AddEtcd"/> was not called.</exception>
    public static IEndpointConventionBuilder MapEtcd(this IEndpointRouteBuilder endpoints)
    {
        var routes = GroupOf(endpoints, nameof(MapEtcd));
        routes.MapGrpcService<KvService>().Add(ReplyShare.FlushIn);
        routes.MapGrpcService<WatchService>();
        routes.MapGrpcService<LeaseService>();
        routes.MapGrpcService<ClusterService>();
        routes.MapGrpcService<MaintenanceService>();
        routes.MapGrpcService<AuthService>();
        routes.MapGrpcService<LockService>();
        routes.MapGrpcService<ElectionService>();
        return routes;
    }

    /// <summary>
    /// Maps etcd's JSON gateway under <c>/v3</c> and <c>/v3beta</c>, <c>/version</c> and the health probes. It also works over HTTP/1.1.
    /// As for <see cref="MapEtcd"/>, call <c>RequireAuthorization</c> or <c>AllowAnonymous</c> on the result.
    /// </summary>
    /// <param name="endpoints">The application, after <see cref="AddEtcd"/>.</param>
    /// <returns>A builder for conventions that apply to all routes of the gateway.</returns>
    /// <exception cref="InvalidOperationException"><see cref="AddEtcd"/> was not called.</exception>
    public static IEndpointConventionBuilder MapEtcdGateway(this IEndpointRouteBuilder endpoints)
    {
        var routes = GroupOf(endpoints, nameof(MapEtcdGateway));
        GatewayRoutes.Map(routes);
        return routes;
    }

    private static RouteGroupBuilder GroupOf(IEndpointRouteBuilder endpoints, string caller)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        if (endpoints.ServiceProvider.GetService<IServiceProviderIsService>()?.IsService(typeof(EtcdServiceContext)) == false)
            throw new InvalidOperationException($"{caller} requires a prior call to services.{nameof(AddEtcd)}().");
        return endpoints.MapGroup("");
    }

    private static IServiceCollection AddService<TService>(this IServiceCollection services)
        where TService : class
    {
        services.TryAddSingleton<TService>();
        services.AddOptions<GrpcServiceOptions<TService>>().Configure<EtcdServiceContext>(static (options, etcd) =>
        {
            options.Interceptors.Add<AuthInterceptor>();

            // Allow for overhead around the largest request, and let the store reject oversized requests with etcd's own error.
            options.MaxReceiveMessageSize = etcd.Settings.MaxRequestBytes + (512 * 1024);
        });
        return services;
    }
}
