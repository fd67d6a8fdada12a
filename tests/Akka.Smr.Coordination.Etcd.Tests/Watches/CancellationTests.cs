using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Cluster.Tests;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Tests.Nodes;
using Google.Protobuf;
using Grpc.Core;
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

        var key = ByteString.CopyFromUtf8("a");
        for (var i = 0; i < 20; i++)
        {
            using var call = new Watch.WatchClient(node.Channel).Watch();
            await call.RequestStream.WriteAsync(new WatchRequest { Create = new WatchCreateRequest { Key = key } });
            Assert.True(await call.ResponseStream.MoveNext(CancellationToken.None));
        }

        await Assert.ThrowsAsync<RpcException>(
            async () => await new Election.ElectionClient(node.Channel).LeaderAsync(new() { Name = key }));
        node.System.EventStream.Publish(new Error(null, nameof(CancellationTests), typeof(CancellationTests), "end of the test"));
        using var timeout = new CancellationTokenSource(Patience.Long);
        Assert.Contains("end of the test", (await errors.Reader.ReadAsync(timeout.Token)).ToString(), StringComparison.Ordinal);
    }

    private sealed class Collector : ReceiveActor
    {
        public Collector(ChannelWriter<Error> errors) => Receive<Error>(error => { errors.TryWrite(error); });
    }
}
