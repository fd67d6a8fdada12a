using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Xunit;
using Status = Grpc.Core.Status;

namespace Akka.Smr.Coordination.Etcd.Tests.Services;

public class LeaderTests
{
    [Fact]
    public async Task Requests_and_streams_with_hasleader_fail_when_there_is_no_leader()
    {
        var ports = FreePorts.Take(2);
        var (staying, leaving) = (Start(ports, 0), Start(ports, 1));
        using var channel = GrpcChannel.ForAddress(EtcdServer.Get(staying).Address);
        var requireLeader = new Metadata { { "hasleader", "true" } };
        await Polling.Until(
            "somebody leads", async () => await Ask(channel, requireLeader), static status => status.StatusCode == StatusCode.OK);
        using var watch = new Watch.WatchClient(channel).Watch(requireLeader, DateTime.UtcNow + Polling.DefaultTimeout);
        await watch.RequestStream.WriteAsync(new WatchRequest { Create = new WatchCreateRequest() });
        Assert.True(await watch.ResponseStream.MoveNext(CancellationToken.None));

        // One of two members is not a majority.
        await leaving.Terminate();
        var ended = await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext(CancellationToken.None));
        Assert.True(ended.Status is { StatusCode: StatusCode.Unavailable, Detail: "etcdserver: no leader" }, ended.ToString());
        Assert.Equal("etcdserver: no leader", (await Ask(channel, requireLeader)).Detail);
        await staying.Terminate();
    }

    [Fact]
    public async Task Request_with_hasleader_waits_until_a_starting_node_has_joined()
    {
        var ports = FreePorts.Take(2);
        var first = Start(ports, 0);
        using var channel = GrpcChannel.ForAddress(EtcdServer.Get(first).Address);
        await channel.ConnectAsync();
        var waiting = Ask(channel, new Metadata { { "hasleader", "true" } });
        var second = Start(ports, 1);

        Assert.Equal(Status.DefaultSuccess, await waiting);
        await Task.WhenAll(first.Terminate(), second.Terminate());
    }

    [Fact]
    public async Task MoveLeader_makes_the_named_member_the_leader()
    {
        var ports = FreePorts.Take(2);
        var (first, second) = (Start(ports, 0), Start(ports, 1));
        using var channel = GrpcChannel.ForAddress(EtcdServer.Get(first).Address);
        var maintenance = new Maintenance.MaintenanceClient(channel);
        await Polling.Until("a member leads", () => Ask(channel, []), static status => status.StatusCode == StatusCode.OK);
        foreach (var member in (await new Protos.Cluster.ClusterClient(channel).MemberListAsync(new MemberListRequest())).Members)
        {
            // On a busy machine, a transfer can time out.
            await Polling.Until($"{member.Name} leads", () => MoveTo(member.Id), leader => leader == member.Id);
        }

        await Task.WhenAll(first.Terminate(), second.Terminate());

        async Task<ulong> MoveTo(ulong id) =>
            await Record.ExceptionAsync(async () => await maintenance.MoveLeaderAsync(new MoveLeaderRequest { TargetId = id })) is null
                ? (await maintenance.StatusAsync(new StatusRequest())).Leader
                : 0;
    }

    private static async Task<Status> Ask(GrpcChannel channel, Metadata headers)
    {
        try
        {
            await new KV.KVClient(channel).RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("a") }, headers);
            return Status.DefaultSuccess;
        }
        catch (RpcException refused)
        {
            return refused.Status;
        }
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
            groups.coordination.members = ["n1=akka.tcp://pair@127.0.0.1:{{ports[0]}}", "n2=akka.tcp://pair@127.0.0.1:{{ports[1]}}"]
            coordination.etcd.port = 0
          }
        }
        """).WithFallback(SmrDefaults.Config));
}
