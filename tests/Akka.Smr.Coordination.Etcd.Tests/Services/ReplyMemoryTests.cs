using System.Buffers.Binary;
using System.Net;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Services;
using Akka.Smr.Coordination.Etcd.Tests.Nodes;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Services;

/// <summary>Tests the limit on the memory of large replies.</summary>
public sealed class ReplyMemoryTests
{
    [Fact]
    public async Task Large_reads_wait_until_a_stalled_client_has_taken_its_reply_and_small_ones_do_not()
    {
        await using var node = new EtcdNode("max-reply-memory = 1 MiB");
        var (store, all) = (new KV.KVClient(node.Channel), new RangeRequest { Key = Bytes("a"), RangeEnd = Bytes("z") });
        foreach (var key in "a b c".Split(' '))
            await store.PutAsync(new PutRequest { Key = Bytes(key), Value = ByteString.CopyFrom(new byte[600_000]) });
        await store.PutAsync(new PutRequest { Key = Bytes("z"), Value = Bytes("small") });

        // HTTP/2's flow control keeps most of this reply in the server.
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var request = RawRange(node.Server.Address, all);
        using var stalled = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        var list = store.RangeAsync(all).ResponseAsync;
        var one = store.RangeAsync(new RangeRequest { Key = all.Key }).ResponseAsync;
        var transaction = store.TxnAsync(new TxnRequest { Success = { new RequestOp { RequestRange = all } } }).ResponseAsync;
        for (var reads = 0; reads < 100; reads++)
            Assert.Single((await store.RangeAsync(new RangeRequest { Key = Bytes("z") })).Kvs);
        var write = await store.PutAsync(new PutRequest { Key = Bytes("c"), Value = Bytes("new"), PrevKv = true });
        Assert.Equal(600_000, write.PrevKv.Value.Length);
        Assert.Equal((false, false, false), (list.IsCompleted, one.IsCompleted, transaction.IsCompleted));

        Assert.InRange((await stalled.Content.ReadAsByteArrayAsync()).Length, 1_800_000, 1_801_000);
        Assert.Equal(3, (await list).Kvs.Count);
        Assert.Equal(600_000, (await one).Kvs[0].Value.Length);
        Assert.Equal(3, (await transaction).Responses[0].ResponseRange.Kvs.Count);
    }

    [Fact]
    public async Task Oldest_reply_continues_when_partial_ones_fill_the_limit()
    {
        var memory = new ReplyMemory(limit: 100, pageBytes: 50, TimeSpan.FromHours(1));
        var (older, newer) = (memory.Open(static () => { }), memory.Open(static () => { }));
        foreach (var account in new[] { newer, older })
        {
            await memory.Reserve(account, CancellationToken.None);
            memory.Add(account, 50);
        }

        var waiting = memory.Reserve(newer, CancellationToken.None);
        await memory.Reserve(older, CancellationToken.None).WaitAsync(Polling.DefaultTimeout);
        Assert.NotNull(newer.Waiter);
        memory.Close(older);
        await waiting.WaitAsync(Polling.DefaultTimeout);
    }

    [Fact]
    public async Task Reply_that_its_client_never_takes_is_aborted_once_another_waits()
    {
        var memory = new ReplyMemory(limit: 100, pageBytes: 50, TimeSpan.FromMilliseconds(1));
        ReplyMemory.Account stalled = null!;
        stalled = memory.Open(() => memory.Close(stalled));
        memory.Add(stalled, 100);
        memory.StartSending(stalled);

        Assert.Null(await Record.ExceptionAsync(() =>
            memory.Reserve(memory.Open(static () => { }), CancellationToken.None).WaitAsync(Polling.DefaultTimeout)));
    }

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private static HttpRequestMessage RawRange(Uri server, RangeRequest range)
    {
        byte[] frame = [0, 0, 0, 0, 0, .. range.ToByteArray()];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), range.CalculateSize());
        return new HttpRequestMessage(HttpMethod.Post, new Uri(server, "/etcdserverpb.KV/Range"))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(frame) { Headers = { ContentType = new("application/grpc") } },
        };
    }
}
