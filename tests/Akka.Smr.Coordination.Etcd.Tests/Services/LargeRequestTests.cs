using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Services;
using Akka.Smr.Coordination.Etcd.Tests.Comparison;
using Akka.Smr.Coordination.Etcd.Tests.Nodes;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using Xunit;
using static Akka.Smr.Coordination.Protos.RangeRequest.Types;

namespace Akka.Smr.Coordination.Etcd.Tests.Services;

/// <summary>Replies that exceed one message of the group, which is 1 MiB on these nodes, and deeply nested transactions.</summary>
[Collection(ComparedServers.Name)]
public class LargeRequestTests(ComparedServers servers)
{
    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Large_sorted_ranges_transactions_and_deletions_return_all_entries(string server)
    {
        using var channel = servers.ChannelTo(server);
        var store = new KV.KVClient(channel);
        foreach (var name in "cadb")
            await store.PutAsync(new PutRequest { Key = Bytes($"paged/{name}"), Value = Bytes(new string(name, 400_000)) });
        var all = new RangeRequest { Key = Bytes("paged/"), RangeEnd = Bytes("paged0") };

        Assert.Equal("dcba", Names((await store.RangeAsync(new RangeRequest(all) { SortOrder = SortOrder.Descend })).Kvs));
        var last = await store.RangeAsync(new RangeRequest(all) { SortOrder = SortOrder.Descend, Limit = 3 });
        Assert.Equal(("dcb", true, 4), (Names(last.Kvs), last.More, last.Count));
        var oldestFirst = new RangeRequest(all) { SortOrder = SortOrder.Ascend, SortTarget = SortTarget.Create, Serializable = true };
        Assert.Equal("cadb", Names((await store.RangeAsync(oldestFirst)).Kvs));
        var read = await store.TxnAsync(new TxnRequest { Success = { new RequestOp { RequestRange = oldestFirst } } });
        Assert.Equal("cadb", Names(read.Responses[0].ResponseRange.Kvs));

        var deleted = await store.DeleteRangeAsync(new DeleteRangeRequest { Key = all.Key, RangeEnd = all.RangeEnd, PrevKv = true });
        Assert.Equal(("abcd", 4, read.Header.Revision + 1), (Names(deleted.PrevKvs), deleted.Deleted, deleted.Header.Revision));

        static string Names(IEnumerable<KeyValue> entries) => string.Concat(entries.Select(entry => (char)entry.Value[399_999]));
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Value_of_almost_1536_KiB_is_written_compared_and_returned_and_a_larger_one_is_refused(string server)
    {
        using var channel = servers.ChannelTo(server);
        var (store, key) = (new KV.KVClient(channel), Bytes("largest"));
        var (first, second) = (Bytes(new string('a', 1535 << 10)), Bytes(new string('b', 1535 << 10)));
        await store.PutAsync(new PutRequest { Key = key, Value = first });
        Assert.True(first == (await store.RangeAsync(new RangeRequest { Key = key })).Kvs[0].Value);
        var isFirst = new Compare { Key = key, Target = Compare.Types.CompareTarget.Value, Value = first };
        Assert.True((await store.TxnAsync(new TxnRequest { Compare = { isFirst } })).Succeeded);
        Assert.True(first == (await store.PutAsync(new PutRequest { Key = key, Value = second, PrevKv = true })).PrevKv.Value);

        var tooLarge = new PutRequest { Key = key, Value = ByteString.CopyFrom(new byte[1536 << 10]) };
        var refused = await Assert.ThrowsAsync<RpcException>(async () => await store.PutAsync(tooLarge));
        Assert.Equal((StatusCode.InvalidArgument, "etcdserver: request is too large"), (refused.StatusCode, refused.Status.Detail));
        Assert.True(second == (await store.DeleteRangeAsync(new DeleteRangeRequest { Key = key, PrevKv = true })).PrevKvs[0].Value);
    }

    [Fact]
    public async Task Burst_of_large_puts_waits_instead_of_overloading_the_group()
    {
        await using var node = new EtcdNode("", "max-command-bytes = 64 KiB, max-pending-bytes = 1 MiB");
        using var commands = new CommandAdmission(node.Coordination, 1 << 20);
        var put = new PutRequest { Key = Bytes("k"), Value = ByteString.CopyFrom(new byte[100_000]) };

        await Task.WhenAll(Enumerable.Range(0, 64).Select(_ => commands.Execute<PutResponse>(put, CancellationToken.None)));

        Assert.Equal(64, (await node.Coordination.Store.Range(new RangeRequest { Key = put.Key })).Kvs[0].Version);
    }

    [Fact]
    public async Task Put_in_parts_needs_the_same_permission_as_a_small_one()
    {
        await using var node = new EtcdNode();
        using var client = new ApiClient(node.Server.Address);
        await client.AddUser("writer", "WRITE", await client.Enable());
        var (store, token) = (new KV.KVClient(node.Channel), new Metadata { { "token", await client.LogIn("writer") } });
        var value = ByteString.CopyFrom(new byte[1_100_000]);

        await store.PutAsync(new PutRequest { Key = Bytes("a/own"), Value = value }, token);
        var foreign = new PutRequest { Key = Bytes("b/foreign"), Value = value };
        var refused = await Assert.ThrowsAsync<RpcException>(async () => await store.PutAsync(foreign, token));
        Assert.Equal(StatusCode.PermissionDenied, refused.StatusCode);
    }

    [Fact]
    public async Task Transaction_with_too_large_a_reply_is_refused_with_ResourceExhausted()
    {
        await using var node = new EtcdNode();
        var store = new KV.KVClient(node.Channel);
        await store.PutAsync(new PutRequest { Key = Bytes("k"), Value = ByteString.CopyFrom(new byte[1_000_000]) });
        var reads = Enumerable.Repeat(new RequestOp { RequestRange = new RangeRequest { Key = Bytes("k") } }, 127);
        var request = new TxnRequest { Success = { Put("flag"), reads } };
        var refused = await Assert.ThrowsAsync<RpcException>(async () => await store.TxnAsync(request));
        Assert.Equal(StatusCode.ResourceExhausted, refused.StatusCode);
        Assert.Null(await node.Coordination.Keys.Get("flag"));
    }

    [Theory]
    [InlineData(48, true)]
    [InlineData(49, false)]
    [InlineData(50, false)]
    [InlineData(120, false)]
    public async Task Transactions_nested_more_than_48_deep_are_refused_before_they_are_applied(int depth, bool isAllowed)
    {
        using var channel = servers.ChannelTo("the node");
        var key = $"nested/{depth}";
        var request = new TxnRequest { Success = { Put(key) } };
        for (var level = 0; level < depth; level++)
            request = new TxnRequest { Success = { new RequestOp { RequestTxn = request } } };

        var failure = await Record.ExceptionAsync(async () => await new KV.KVClient(channel).TxnAsync(request));
        Assert.Equal(isAllowed, await servers.Node.Coordination.Keys.Get(key) is not null);
        Assert.Equal(isAllowed, failure is null);
        if (isAllowed)
            return;
        var status = Assert.IsType<RpcException>(failure).Status;
        Assert.Equal(StatusCode.InvalidArgument, status.StatusCode);
        Assert.Contains("nested more than 48 deep", status.Detail, StringComparison.Ordinal);
    }

    private static RequestOp Put(string key) => new() { RequestPut = new PutRequest { Key = Bytes(key) } };

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);
}
