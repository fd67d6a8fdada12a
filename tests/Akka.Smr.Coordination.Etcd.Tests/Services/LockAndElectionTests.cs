using System.Globalization;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Tests.Comparison;
using Akka.Smr.Coordination.Etcd.Tests.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Services;

/// <summary>Tests etcd's Lock and Election services.</summary>
[Collection(ComparedServers.Name)]
public class LockAndElectionTests(ComparedServers servers)
{
    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Lock_has_one_holder_at_a_time(string server)
    {
        using var channel = servers.ChannelTo(server);
        var locks = new Etcd.Protos.Lock.LockClient(channel);
        var (first, second) = (await Grant(channel), await Grant(channel));
        var held = await locks.LockAsync(new LockRequest { Name = Bytes("lk"), Lease = first });
        Assert.Equal($"lk/{first.ToString("x", CultureInfo.InvariantCulture)}", held.Key.ToStringUtf8());
        Assert.Equal(held.Key, (await locks.LockAsync(new LockRequest { Name = Bytes("lk"), Lease = first })).Key);

        using var waiting = locks.LockAsync(new LockRequest { Name = Bytes("lk"), Lease = second });
        await AwaitKeyCount(channel, "lk/", 2);
        Assert.False(waiting.ResponseAsync.IsCompleted);
        await locks.UnlockAsync(new UnlockRequest { Key = held.Key });
        Assert.EndsWith(second.ToString("x", CultureInfo.InvariantCulture), (await waiting).Key.ToStringUtf8(), StringComparison.Ordinal);
        await locks.UnlockAsync(new UnlockRequest { Key = (await waiting).Key });
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Cancelled_waiter_leaves_the_queue(string server)
    {
        using var channel = servers.ChannelTo(server);
        var locks = new Etcd.Protos.Lock.LockClient(channel);
        var held = await locks.LockAsync(new LockRequest { Name = Bytes("lv"), Lease = await Grant(channel) });
        var waiting = locks.LockAsync(new LockRequest { Name = Bytes("lv"), Lease = await Grant(channel) });
        await AwaitKeyCount(channel, "lv/", 2);
        waiting.Dispose();
        await AwaitKeyCount(channel, "lv/", 1);
        await locks.UnlockAsync(new UnlockRequest { Key = held.Key });
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task A_leader_proclaims_and_resigns(string server)
    {
        using var channel = servers.ChannelTo(server);
        var elections = new Election.ElectionClient(channel);
        var name = Bytes("el");
        Assert.Equal(
            "election: no leader",
            (await Assert.ThrowsAsync<RpcException>(
                async () => await elections.LeaderAsync(new LeaderRequest { Name = name }))).Status.Detail);

        using var observed = elections.Observe(new LeaderRequest { Name = name }, deadline: DateTime.UtcNow + Polling.DefaultTimeout);
        var (first, second) = (await Grant(channel), await Grant(channel));
        var ann = await elections.CampaignAsync(new CampaignRequest { Name = name, Lease = first, Value = Bytes("ann") });
        Assert.Equal((name, first), (ann.Leader.Name, ann.Leader.Lease));
        Assert.Equal("ann", await Next(observed));
        using var waiting = elections.CampaignAsync(new CampaignRequest { Name = name, Lease = second, Value = Bytes("bob") });
        await AwaitKeyCount(channel, "el/", 2);

        await elections.ProclaimAsync(new ProclaimRequest { Leader = ann.Leader, Value = Bytes("ann again") });
        Assert.Equal("ann again", await Next(observed));
        Assert.Equal("ann again", (await elections.LeaderAsync(new LeaderRequest { Name = name })).Kv.Value.ToStringUtf8());
        await elections.ResignAsync(new ResignRequest { Leader = ann.Leader });
        Assert.Equal("bob", await Next(observed));

        var refused = await Assert.ThrowsAsync<RpcException>(
            async () => await elections.ProclaimAsync(new ProclaimRequest { Leader = ann.Leader, Value = Bytes("ann") }));
        Assert.Equal((StatusCode.Unknown, "election: not leader"), (refused.StatusCode, refused.Status.Detail));
        await elections.ResignAsync(new ResignRequest { Leader = (await waiting).Leader });
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Lock_with_an_unknown_lease_is_rejected(string server)
    {
        using var channel = servers.ChannelTo(server);
        var refused = await Assert.ThrowsAsync<RpcException>(
            async () => await new Etcd.Protos.Lock.LockClient(channel).LockAsync(new LockRequest { Name = Bytes("ln"), Lease = 4711 }));
        Assert.Equal("etcdserver: requested lease not found", refused.Status.Detail);
    }

    [Fact]
    public async Task Lock_and_election_ignore_ordinary_keys()
    {
        await using var node = new EtcdNode();
        var (locks, elections) = (new Etcd.Protos.Lock.LockClient(node.Channel), new Election.ElectionClient(node.Channel));
        var (lease, deadline) = (await Grant(node.Channel), DateTime.UtcNow + Polling.DefaultTimeout);
        await node.Coordination.Keys.Put("stock/apples", "12");
        await node.Coordination.Keys.Put($"taken/{lease:x}", "data");

        var none = await Assert.ThrowsAsync<RpcException>(
            async () => await elections.LeaderAsync(new LeaderRequest { Name = Bytes("stock") }));
        Assert.Equal("election: no leader", none.Status.Detail);
        await locks.LockAsync(new LockRequest { Name = Bytes("stock"), Lease = lease }, deadline: deadline);
        Assert.Null(await node.Coordination.Lock("stock").TryAcquire());
        var refused = await Assert.ThrowsAsync<RpcException>(
            async () => await locks.LockAsync(new LockRequest { Name = Bytes("taken"), Lease = lease }, deadline: deadline));
        Assert.Contains($"taken/{lease:x}", refused.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Proclaiming_without_a_lease_keeps_the_leadership()
    {
        await using var node = new EtcdNode();
        var elections = new Election.ElectionClient(node.Channel);
        var lease = await Grant(node.Channel);
        var leader = (await elections.CampaignAsync(new CampaignRequest { Name = Bytes("el"), Lease = lease })).Leader;
        leader.Lease = 0;
        await elections.ProclaimAsync(new ProclaimRequest { Leader = leader, Value = Bytes("ann") });
        Assert.Equal(lease, (await elections.LeaderAsync(new LeaderRequest { Name = Bytes("el") })).Kv.Lease);
    }

    private static async Task<string> Next(AsyncServerStreamingCall<LeaderResponse> observed)
    {
        Assert.True(await observed.ResponseStream.MoveNext(CancellationToken.None));
        return observed.ResponseStream.Current.Kv.Value.ToStringUtf8();
    }

    private static async Task<long> Grant(GrpcChannel channel) =>
        (await new Lease.LeaseClient(channel).LeaseGrantAsync(new LeaseGrantRequest { Ttl = 120 })).Id;

    private static Task AwaitKeyCount(GrpcChannel channel, string prefix, int count) =>
        ComparedServers.AwaitKeyCount(new Uri($"http://{channel.Target}"), prefix, count);

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);
}
