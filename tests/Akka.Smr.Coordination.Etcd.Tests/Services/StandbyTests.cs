using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Coordination.Etcd.Protos;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Services;

/// <summary>Tests etcd's clients at a standby site.</summary>
public sealed class StandbyTests
{
    [Fact]
    public void Request_that_needs_the_primary_gets_the_error_after_which_etcds_client_tries_another_endpoint()
    {
        var status = Errors.Failures.StatusOf(new SmrRejectedException(SmrRejection.NotPrimary, "The site west is the standby."));

        Assert.Equal((StatusCode.FailedPrecondition, "etcdserver: rpc not supported for learner"), (status.StatusCode, status.Detail));
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Category", "Long")]
    public async Task Watch_that_requires_a_leader_runs_for_as_long_as_the_standby_follows_the_primary()
    {
        var ports = FreePorts.Take(2);
        var (east, west) = (Start(ports, 0), Start(ports, 1));
        using var channel = GrpcChannel.ForAddress(EtcdServer.Get(west).Address);
        var keys = Coordination.Get(east).Keys;
        await Polling.Until("it serves", () => Record.ExceptionAsync(() => keys.Put("start", "")), static failure => failure is null);
        using var watch = new Watch.WatchClient(channel).Watch(new Metadata { { "hasleader", "true" } }, DateTime.UtcNow.AddMinutes(2));
        await watch.RequestStream.WriteAsync(new WatchRequest { Create = new() { Key = ByteString.CopyFromUtf8("a") } });
        Assert.True(await watch.ResponseStream.MoveNext());

        var revision = await keys.Put("a", "1");
        Assert.True(await watch.ResponseStream.MoveNext());
        Assert.Equal(revision, watch.ResponseStream.Current.Events[0].Kv.ModRevision);

        await east.Terminate();
        var ended = await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext());
        Assert.Equal("etcdserver: no leader", ended.Status.Detail);
        await west.Terminate();
    }

    private static ActorSystem Start(int[] ports, int node) => ActorSystem.Create("pair", ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = ERROR
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{ports[node]}} }
          extensions = ["Akka.Smr.Coordination.Etcd.EtcdServerProvider, Akka.Smr.Coordination.Etcd"]
          coordinated-shutdown { run-by-clr-shutdown-hook = off, exit-clr = off }
          persistence.journal.plugin = "akka.persistence.journal.inmem"
          persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
          smr {
            group { allow-volatile-journal = on, request-timeout = 20 s }
            groups.coordination.members = ["n{{node}}=akka.tcp://pair@127.0.0.1:{{ports[node]}}"]
            coordination.etcd.port = 0
            site {
              name = site{{node}}
              initial-primary = site0
              nodes.site0 = ["n0=akka.tcp://pair@127.0.0.1:{{ports[0]}}"]
              nodes.site1 = ["n1=akka.tcp://pair@127.0.0.1:{{ports[1]}}"]
            }
          }
        }
        """).WithFallback(SmrDefaults.Config));
}
