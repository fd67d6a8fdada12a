using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Server;
using Akka.Smr.Coordination.Etcd.Tests.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Watches;

public sealed class CancellationTests
{
    [Fact]
    public async Task Cancelled_streams_and_ordinary_refusals_are_not_logged_as_errors()
    {
        await using var node = new EtcdNode();
        await node.InitializeAsync();
        var errors = Channel.CreateUnbounded<Error>();
        node.System.EventStream.Subscribe(node.System.ActorOf(Props.Create(() => new Collector(errors.Writer))), typeof(Error));

        // Kestrel sometimes fails the read of a reset stream before it cancels the call's token. A real client cannot force that order.
        using var front = EtcdServiceContextFactory.Create(node.System, CancellationToken.None);
        var reset = await Assert.ThrowsAsync<RpcException>(() => new AuthInterceptor(front).UnaryServerHandler<string, string>(
            "", new UncancelledCall(), (_, _) => throw new IOException("The client reset the request stream.")));
        Assert.Equal(StatusCode.Cancelled, reset.StatusCode);

        var key = ByteString.CopyFromUtf8("a");
        for (var i = 0; i < 3; i++)
        {
            using var call = new Watch.WatchClient(node.Channel).Watch();
            await call.RequestStream.WriteAsync(new WatchRequest { Create = new WatchCreateRequest { Key = key } });
            Assert.True(await call.ResponseStream.MoveNext(CancellationToken.None));
        }

        await Assert.ThrowsAsync<RpcException>(
            async () => await new Election.ElectionClient(node.Channel).LeaderAsync(new() { Name = key }));
        node.System.EventStream.Publish(new Error(null, nameof(CancellationTests), typeof(CancellationTests), "end of the test"));
        using var timeout = new CancellationTokenSource(Polling.DefaultTimeout);
        Assert.Contains("end of the test", (await errors.Reader.ReadAsync(timeout.Token)).ToString(), StringComparison.Ordinal);
    }

    private sealed class UncancelledCall : ServerCallContext
    {
        public UncancelledCall()
        {
            var http = new DefaultHttpContext();
            http.SetEndpoint(new Endpoint(null, new EndpointMetadataCollection(new AllowAnonymousAttribute()), null));
            UserState["__HttpContext"] = http;
        }

        protected override string MethodCore => "/etcdserverpb.Watch/Watch";

        protected override string HostCore => "";

        protected override string PeerCore => "";

        protected override DateTime DeadlineCore => DateTime.MaxValue;

        protected override Metadata RequestHeadersCore { get; } = [];

        protected override CancellationToken CancellationTokenCore => CancellationToken.None;

        protected override Metadata ResponseTrailersCore { get; } = [];

        protected override Grpc.Core.Status StatusCore { get; set; }

        protected override WriteOptions? WriteOptionsCore { get; set; }

        protected override AuthContext AuthContextCore => throw new NotSupportedException();

        protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
            throw new NotSupportedException();

        protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;
    }

    private sealed class Collector : ReceiveActor
    {
        public Collector(ChannelWriter<Error> errors) => Receive<Error>(error => { errors.TryWrite(error); });
    }
}
