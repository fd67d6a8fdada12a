using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Tests.Comparison;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Services;

[Collection(ComparedServers.Name)]
public class LeaseTests(ComparedServers servers)
{
    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Many_leases_are_kept_alive_by_one_stream_and_answered_in_order(string server)
    {
        using var channel = servers.ChannelTo(server);
        var client = new Lease.LeaseClient(channel);
        var granted = await Task.WhenAll(
            Enumerable.Range(0, 200).Select(async i => (await client.LeaseGrantAsync(new LeaseGrantRequest { Ttl = 100 + i })).Id));
        long[] asked = [.. granted, 12345, granted[0]];
        using var stream = client.LeaseKeepAlive(deadline: DateTime.UtcNow + Polling.DefaultTimeout);
        foreach (var id in asked)
            await stream.RequestStream.WriteAsync(new LeaseKeepAliveRequest { Id = id });
        await stream.RequestStream.CompleteAsync();

        var answers = new List<LeaseKeepAliveResponse>();
        await foreach (var answer in stream.ResponseStream.ReadAllAsync())
            answers.Add(answer);
        Assert.Equal(asked, answers.Select(static answer => answer.Id));
        Assert.Equal([.. Enumerable.Range(100, 200), 0, 100], answers.Select(static answer => answer.Ttl));
        Assert.All(
            await Task.WhenAll(granted.Select(async id => await client.LeaseRevokeAsync(new LeaseRevokeRequest { Id = id }))),
            static revoked => Assert.NotNull(revoked.Header));
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Keys_are_deleted_when_their_lease_expires(string server)
    {
        using var channel = servers.ChannelTo(server);
        var (leases, store) = (new Lease.LeaseClient(channel), new KV.KVClient(channel));
        var lease = await leases.LeaseGrantAsync(new LeaseGrantRequest { Ttl = 1, Id = 77 });
        Assert.Equal((77, 2, ""), (lease.Id, lease.Ttl, lease.Error));
        var taken = await Assert.ThrowsAsync<RpcException>(
            async () => await leases.LeaseGrantAsync(new LeaseGrantRequest { Ttl = 1, Id = 77 }));
        Assert.Equal((StatusCode.FailedPrecondition, "etcdserver: lease already exists"), (taken.StatusCode, taken.Status.Detail));

        var key = ByteString.CopyFromUtf8("leased");
        await store.PutAsync(new PutRequest { Key = key, Lease = 77 });
        var left = await leases.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { Id = 77, Keys = true });
        Assert.Equal((2, key), (left.GrantedTtl, left.Keys.Single()));
        Assert.Contains(77, (await leases.LeaseLeasesAsync(new LeaseLeasesRequest())).Leases.Select(static status => status.Id));
        await Polling.Until(
            "the key is gone", async () => (await store.RangeAsync(new RangeRequest { Key = key })).Count, static count => count == 0);
        Assert.Equal(-1, (await leases.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { Id = 77 })).Ttl);
    }

    [Fact]
    public async Task A_lease_is_a_session_of_the_store()
    {
        using var channel = servers.ChannelTo("the node");
        await using var session = await servers.Node.Coordination.OpenSession();
        var left = await new Lease.LeaseClient(channel).LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { Id = session.Id });
        Assert.Equal(session.TimeToLive, TimeSpan.FromSeconds(left.GrantedTtl));
    }
}
