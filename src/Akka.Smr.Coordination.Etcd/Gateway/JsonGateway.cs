using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Services;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Smr.Coordination.Etcd.Gateway;

/// <summary>Serves the gRPC services as JSON over HTTP. Every call passes the same interceptor as a gRPC call.</summary>
/// <remarks>
/// ASP.NET Core's JSON transcoding has no streams of requests, which watches and keep-alives are, and its errors differ from etcd's.
/// </remarks>
internal sealed class JsonGateway : ServiceBinderBase
{
    private static readonly Status FromBrowser = new(
        StatusCode.PermissionDenied, "The JSON gateway refuses requests with an Origin header, so that web pages cannot use it.");

    private readonly Dictionary<string, Func<GatewayCall, Task>> _handlers = new(StringComparer.Ordinal);
    private readonly AuthInterceptor _interceptor;
    private readonly int _maxRequestBytes;

    public JsonGateway(IServiceProvider services, EtcdServiceContext etcd, AuthInterceptor interceptor)
    {
        (_interceptor, _maxRequestBytes) = (interceptor, etcd.Settings.MaxRequestBytes);
        KV.BindService(this, services.GetRequiredService<KvService>());
        Watch.BindService(this, services.GetRequiredService<WatchService>());
        Lease.BindService(this, services.GetRequiredService<LeaseService>());
        Protos.Cluster.BindService(this, services.GetRequiredService<ClusterService>());
        Maintenance.BindService(this, services.GetRequiredService<MaintenanceService>());
        Auth.BindService(this, services.GetRequiredService<AuthService>());
        Protos.Lock.BindService(this, services.GetRequiredService<LockService>());
        Election.BindService(this, services.GetRequiredService<ElectionService>());
    }

    public async Task Serve(HttpContext http, string method)
    {
        var call = new GatewayCall(http, method);
        try
        {
            // A browser sends the header with every POST. Comparing it with Host would admit a page whose name resolves to this node.
            if (http.Request.Headers.Origin.Count > 0)
                throw new RpcException(FromBrowser);
            await _handlers[method](call).ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            await call.Response.Fail(failure.Status).ConfigureAwait(false);
        }
    }

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler) => _handlers[method.FullName] = async call =>
    {
        var request = await RequestsOf<TRequest>(call).First(call.CancellationToken).ConfigureAwait(false);
        var response = await _interceptor.UnaryServerHandler(request, call, handler!).ConfigureAwait(false);
        await call.Response.WriteAsync(response).ConfigureAwait(false);
    };

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler) =>
        _handlers[method.FullName] = async call =>
        {
            var request = await RequestsOf<TRequest>(call).First(call.CancellationToken).ConfigureAwait(false);
            await _interceptor.ServerStreamingServerHandler(request, call.Response.AsStream(), call, handler!).ConfigureAwait(false);
        };

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler) =>
        _handlers[method.FullName] = call =>
            _interceptor.DuplexStreamingServerHandler(RequestsOf<TRequest>(call), call.Response.AsStream(), call, handler!);

    private JsonRequests<T> RequestsOf<T>(GatewayCall call)
        where T : class => new(call.GetHttpContext().Request.BodyReader, _maxRequestBytes);
}
