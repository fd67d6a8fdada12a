using System.Net;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Tests.Nodes;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Authentication;

/// <summary>Tests the etcd API hosted in an application's own web server.</summary>
public class ApplicationTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Requests_are_denied_until_the_application_configures_authorization(bool isConfigured)
    {
        var system = EtcdNode.Start("", extensions: "");
        await using var application = await Start(system, isConfigured);
        using var channel = GrpcChannel.ForAddress(application.Urls.First());
        var asking = async () => await new KV.KVClient(channel).RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("a") });
        if (isConfigured)
        {
            Assert.Equal(0, (await asking()).Count);
        }
        else
        {
            var refused = await Assert.ThrowsAsync<RpcException>(asking);
            Assert.Equal(StatusCode.PermissionDenied, refused.StatusCode);
            Assert.Contains("MapEtcd().RequireAuthorization(POLICY)", refused.Status.Detail, StringComparison.Ordinal);
        }

        await application.StopAsync();
        await system.Terminate();
    }

    [Fact]
    public async Task Stopping_the_application_ends_streams_with_server_stopped()
    {
        var system = EtcdNode.Start("", extensions: "");
        await using var application = await Start(system, isOpen: true);
        using var channel = GrpcChannel.ForAddress(application.Urls.First());
        using var watch = new Watch.WatchClient(channel).Watch(deadline: DateTime.UtcNow + Polling.DefaultTimeout);
        await watch.RequestStream.WriteAsync(new WatchRequest { Create = new WatchCreateRequest() });
        Assert.True(await watch.ResponseStream.MoveNext(CancellationToken.None));
        using var leases = new Lease.LeaseClient(channel).LeaseKeepAlive(deadline: DateTime.UtcNow + Polling.DefaultTimeout);
        await leases.RequestStream.WriteAsync(new LeaseKeepAliveRequest { Id = 1 });
        Assert.True(await leases.ResponseStream.MoveNext(CancellationToken.None));

        application.Lifetime.StopApplication();
        foreach (var reading in new Func<Task>[]
        {
            () => watch.ResponseStream.MoveNext(CancellationToken.None),
            () => leases.ResponseStream.MoveNext(CancellationToken.None)
        })
        {
            var ended = await Assert.ThrowsAsync<RpcException>(reading);
            Assert.True(ended.Status is { StatusCode: StatusCode.Unavailable, Detail: "etcdserver: server stopped" }, ended.ToString());
        }

        await application.StopAsync();
        await system.Terminate();
    }

    [Fact]
    public void MapEtcd_without_AddEtcd_throws()
    {
        using var application = WebApplication.CreateSlimBuilder().Build();
        Assert.Contains("AddEtcd", Assert.Throws<InvalidOperationException>(() => application.MapEtcd()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Node_with_an_insecure_or_invalid_listener_does_not_start()
    {
        // A documentation address that no machine has.
        var refused = Assert.Throws<ConfigurationException>(() => EtcdNode.Start("hostname = 192.0.2.1"));
        Assert.Contains("tls.certificate must name", refused.Message, StringComparison.Ordinal);

        await using var node = new EtcdNode();
        var taken = Assert.Throws<ConfigurationException>(() => EtcdNode.Start($"port = {node.Server.Address.Port}"));
        Assert.Contains("akka.smr.coordination.etcd.port", taken.Message, StringComparison.Ordinal);
        var missing = Assert.Throws<ConfigurationException>(() => EtcdNode.Start("tls.certificate = there-is-none.pem"));
        Assert.Contains("akka.smr.coordination.etcd.tls.certificate", missing.Message, StringComparison.Ordinal);
    }

    private static async Task<WebApplication> Start(ActorSystem system, bool isOpen)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(
            static server => server.Listen(IPAddress.Loopback, 0, static listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddSingleton(system).AddEtcd();
        var application = builder.Build();
        var routes = application.MapEtcd();
        if (isOpen)
            routes.AllowAnonymous();
        await application.StartAsync();
        return application;
    }
}
