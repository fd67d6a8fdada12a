using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Tests.Comparison;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Services;

/// <summary>Tests KV requests that etcdctl cannot send.</summary>
[Collection(ComparedServers.Name)]
[Trait("Category", "Quick")]
public class KvTests(ComparedServers servers)
{
    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Keys_are_counted_and_filtered_by_revision(string server)
    {
        using var channel = servers.ChannelTo(server);
        var store = new KV.KVClient(channel);
        var first = (await store.PutAsync(Put("k/a", "1"))).Header.Revision;
        await store.PutAsync(Put("k/b", "1"));
        await store.PutAsync(Put("k/a", "2"));
        var all = new RangeRequest { Key = Bytes("k/"), RangeEnd = Bytes("k0") };

        var counted = await store.RangeAsync(new RangeRequest(all) { CountOnly = true });
        Assert.Equal((2, 0, false), (counted.Count, counted.Kvs.Count, counted.More));
        var limited = await store.RangeAsync(new RangeRequest(all) { Limit = 1 });
        Assert.Equal((2, 1, true), (limited.Count, limited.Kvs.Count, limited.More));
        Assert.Equal("k/b", (await store.RangeAsync(new RangeRequest(all) { MaxModRevision = first + 1 })).Kvs.Single().Key.ToStringUtf8());
        Assert.Equal(
            "k/b", (await store.RangeAsync(new RangeRequest(all) { MinCreateRevision = first + 1 })).Kvs.Single().Key.ToStringUtf8());
        Assert.Equal(
            2, (await store.RangeAsync(new RangeRequest { Key = Bytes("k/"), RangeEnd = ByteString.CopyFrom(0), Limit = 2 })).Kvs.Count);
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Transactions_can_be_nested(string server)
    {
        using var channel = servers.ChannelTo(server);
        var inner = new TxnRequest
        {
            Compare =
                { new Compare { Key = Bytes("n/"), RangeEnd = Bytes("n0"), Target = Compare.Types.CompareTarget.Version, Result = Compare.Types.CompareResult.Greater } },
            Success = { new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = Bytes("n/b") } } },
        };
        var outer = new TxnRequest { Success = { new RequestOp { RequestPut = Put("n/a", "1") }, new RequestOp { RequestTxn = inner } } };
        var store = new KV.KVClient(channel);

        // All conditions are evaluated before any operation runs, so the key does not exist the first time.
        Assert.False((await store.TxnAsync(outer)).Responses[1].ResponseTxn.Succeeded);
        var done = await store.TxnAsync(outer);
        Assert.True(done.Succeeded && done.Responses[1].ResponseTxn.Succeeded);
        Assert.Equal(0, done.Responses[1].ResponseTxn.Responses[0].ResponseDeleteRange.Deleted);
        Assert.Equal(done.Header.Revision, done.Responses[0].ResponsePut.Header.Revision);
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Invalid_requests_are_rejected_with_the_error_messages_of_etcd(string server)
    {
        using var channel = servers.ChannelTo(server);
        var store = new KV.KVClient(channel);
        var put = new RequestOp { RequestPut = Put("r/a", "1") };
        var nested = new TxnRequest
        {
            Success = { Enumerable.Repeat(new RequestOp { RequestTxn = new TxnRequest { Success = { Enumerable.Repeat(put, 65) } } }, 64) }
        };

        await Refused(
            StatusCode.InvalidArgument,
            "etcdserver: value is provided",
            store.PutAsync(new PutRequest(Put("r/a", "1")) { IgnoreValue = true }));
        await Refused(
            StatusCode.InvalidArgument,
            "etcdserver: lease is provided",
            store.PutAsync(new PutRequest(Put("r/a", "1")) { IgnoreLease = true, Lease = 1 }));
        await Refused(
            StatusCode.InvalidArgument,
            "etcdserver: duplicate key given in txn request",
            store.TxnAsync(new TxnRequest { Success = { put, put } }));
        await Refused(
            StatusCode.InvalidArgument, "etcdserver: key not found", store.TxnAsync(new TxnRequest { Success = { new RequestOp() } }));
        await Refused(
            StatusCode.InvalidArgument, "etcdserver: key is not provided", store.TxnAsync(new TxnRequest { Compare = { new Compare() } }));
        await Refused(
            StatusCode.InvalidArgument,
            "etcdserver: too many operations in txn request",
            store.TxnAsync(new TxnRequest { Success = { Enumerable.Repeat(put, 129) } }));
        await Refused(StatusCode.InvalidArgument, "etcdserver: too many operations in txn request", store.TxnAsync(nested));
        await Refused(
            StatusCode.InvalidArgument, "etcdserver: request is too large", store.PutAsync(Put("r/a", new string('x', 1600 * 1024))));
        Assert.Equal(0, (await store.RangeAsync(new RangeRequest { Key = Bytes("r/a") })).Count);
    }

    [Fact]
    public async Task Unknown_sort_order_is_rejected_as_in_newer_etcd_versions()
    {
        using var channel = servers.ChannelTo("the node");
        var request = new RangeRequest { Key = Bytes("r"), SortOrder = (RangeRequest.Types.SortOrder)9 };
        await Refused(StatusCode.InvalidArgument, "etcdserver: invalid sort option", new KV.KVClient(channel).RangeAsync(request));
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Request_with_hasleader_succeeds_when_a_leader_is_known(string server)
    {
        using var channel = servers.ChannelTo(server);
        var answer = await new KV.KVClient(channel).RangeAsync(
            new RangeRequest { Key = Bytes("h") }, new Metadata { { "hasleader", "true" } });
        Assert.NotEqual(0UL, answer.Header.ClusterId);
        Assert.NotEqual(0UL, answer.Header.MemberId);
        Assert.NotEqual(0UL, answer.Header.RaftTerm);
    }

    private static async Task Refused<T>(StatusCode code, string expectedError, AsyncUnaryCall<T> call)
    {
        var refused = await Assert.ThrowsAsync<RpcException>(async () => await call);
        Assert.Equal((code, expectedError), (refused.StatusCode, refused.Status.Detail));
    }

    private static PutRequest Put(string key, string value) => new() { Key = Bytes(key), Value = Bytes(value) };

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);
}
