using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Tests.Comparison;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Xunit;
using Change = Akka.Smr.Coordination.Protos.Event;

namespace Akka.Smr.Coordination.Etcd.Tests.Services;

[Collection(ComparedServers.Name)]
public class WatchTests(ComparedServers servers)
{
    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Watches_that_share_a_stream_receive_only_their_own_events(string server)
    {
        using var client = new WatchStreamClient(servers.ChannelTo(server));
        for (var i = 0; i < 50; i++)
            Assert.Equal((i, true), await client.Create(new WatchCreateRequest { Key = Bytes($"m/{i}") }));
        var all = await client.Create(new WatchCreateRequest { Key = Bytes("m/"), RangeEnd = Bytes("m0"), WatchId = 1000, PrevKv = true });
        Assert.Equal((1000, true), all);
        await client.Put("m/7", "a");
        await client.Put("m/7", "b");

        var received = new List<WatchResponse>();
        while (received.Sum(static answer => answer.Events.Count) < 4)
            received.Add(await client.Next());
        Assert.Equal([7, 1000], received.Select(static answer => answer.WatchId).Distinct().Order());
        var last = received.Last(static answer => answer.WatchId == 1000);
        Assert.Equal(("b", "a"), (last.Events[^1].Kv.Value.ToStringUtf8(), last.Events[^1].PrevKv.Value.ToStringUtf8()));
        Assert.Equal(last.Header.Revision, last.Events[^1].Kv.ModRevision);
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Watch_filters_exclude_puts_or_deletions(string server)
    {
        using var client = new WatchStreamClient(servers.ChannelTo(server));
        await client.Create(new WatchCreateRequest { Key = Bytes("f/a"), Filters = { WatchCreateRequest.Types.FilterType.Noput } });
        await client.Create(new WatchCreateRequest { Key = Bytes("f/a"), Filters = { WatchCreateRequest.Types.FilterType.Nodelete } });
        await client.Put("f/a", "1");
        var put = await client.Next();
        Assert.Equal((1, Change.Types.EventType.Put), (put.WatchId, put.Events.Single().Type));
        await client.Store.DeleteRangeAsync(new DeleteRangeRequest { Key = Bytes("f/a") });
        var deletion = await client.Next();
        Assert.Equal((0, Change.Types.EventType.Delete), (deletion.WatchId, deletion.Events.Single().Type));
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Cancelled_watch_delivers_no_more_events(string server)
    {
        using var client = new WatchStreamClient(servers.ChannelTo(server));
        await client.Create(new WatchCreateRequest { Key = Bytes("x/a") });
        await client.Create(new WatchCreateRequest { Key = Bytes("x/a") });
        await client.Send(new WatchRequest { Cancel = new WatchCancelRequest { WatchId = 0 } });
        var cancelled = await client.Next();
        Assert.Equal((0, true, ""), (cancelled.WatchId, cancelled.Canceled, cancelled.CancelReason));
        await client.Put("x/a", "1");
        Assert.Equal(1, (await client.Next()).WatchId);
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Watch_from_a_compacted_revision_is_cancelled_with_the_compact_revision(string server)
    {
        using var client = new WatchStreamClient(servers.ChannelTo(server));
        await client.Put("o/a", "1");
        var revision = await client.Put("o/a", "2");
        await client.Store.CompactAsync(new CompactionRequest { Revision = revision });

        Assert.Equal((0, true), await client.Create(new WatchCreateRequest { Key = Bytes("o/a"), StartRevision = revision - 1 }));
        var ended = await client.Next();
        Assert.Equal((0, true, revision), (ended.WatchId, ended.Canceled, ended.CompactRevision));
        Assert.Equal((1, true), await client.Create(new WatchCreateRequest { Key = Bytes("o/a"), StartRevision = revision }));
        Assert.Equal("2", (await client.Next()).Events.Single().Kv.Value.ToStringUtf8());
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Progress_request_reports_the_revision_delivered_to_all_watches(string server)
    {
        using var client = new WatchStreamClient(servers.ChannelTo(server));
        await client.Create(new WatchCreateRequest { Key = Bytes("g/a") });
        var elsewhere = await client.Put("elsewhere", "1");
        await Polling.Until(
            "all watches are that far",
            async () =>
            {
                await client.Send(new WatchRequest { Progress = new WatchProgressRequest() });
                var progress = await client.Next();
                Assert.Equal((-1, 0), (progress.WatchId, progress.Events.Count));
                return progress.Header.Revision;
            },
            revision => revision >= elsewhere);
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Duplicate_watch_id_is_rejected(string server)
    {
        using var client = new WatchStreamClient(servers.ChannelTo(server));
        await client.Create(new WatchCreateRequest { Key = Bytes("y/a"), WatchId = 5 });
        await client.Send(new WatchRequest { Create = new WatchCreateRequest { Key = Bytes("y/a"), WatchId = 5 } });
        var refused = await client.Next();
        Assert.Equal(
            (-1, true, true, "mvcc: duplicate watch ID provided on the WatchStream"),
            (refused.WatchId, refused.Created, refused.Canceled, refused.CancelReason));
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task A_client_that_reads_late_misses_nothing(string server)
    {
        using var client = new WatchStreamClient(servers.ChannelTo(server));
        await client.Create(new WatchCreateRequest { Key = Bytes("s/"), RangeEnd = Bytes("s0") });
        var text = new string('x', 16 * 1024);
        const int puts = 300;
        await Task.WhenAll(Enumerable.Range(0, puts).Select(i => client.Put($"s/{i}", text)));

        var received = new List<Change>();
        while (received.Count < puts)
            received.AddRange((await client.Next()).Events);
        Assert.Equal(puts, received.Select(static change => change.Kv.Key).Distinct().Count());
        Assert.Equal(
            received.Select(static change => change.Kv.ModRevision).Order(), received.Select(static change => change.Kv.ModRevision));
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Large_previous_value_is_included(string server)
    {
        using var client = new WatchStreamClient(servers.ChannelTo(server));

        // Together the values exceed the largest reply of this node, 1 MiB.
        await client.Put("large/a", new string('a', 600_000));
        await client.Create(new WatchCreateRequest { Key = Bytes("large/a"), PrevKv = true });
        await client.Put("large/a", new string('b', 600_001));
        var change = (await client.Next()).Events.Single();
        Assert.Equal((600_000, 600_001), (change.PrevKv?.Value.Length, change.Kv.Value.Length));
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Empty_range_is_refused(string server)
    {
        using var client = new WatchStreamClient(servers.ChannelTo(server));
        foreach (var end in new[] { "a", "b" })
        {
            await client.Send(new WatchRequest { Create = new WatchCreateRequest { Key = Bytes("b"), RangeEnd = Bytes(end) } });
            var refused = await client.Next();
            Assert.Equal((-1, true, true), (refused.WatchId, refused.Created, refused.Canceled));
            Assert.Equal("mvcc: watcher range is empty", refused.CancelReason);
        }

        Assert.Equal((0, true), await client.Create(new WatchCreateRequest { Key = Bytes("b"), RangeEnd = Bytes("\0") }));
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Progress_of_an_idle_watch_advances_after_a_compaction(string server)
    {
        using var client = new WatchStreamClient(servers.ChannelTo(server));
        await client.Create(new WatchCreateRequest { Key = Bytes("idle/a") });
        await client.Create(new WatchCreateRequest { Key = Bytes("idle/done") });

        // More than the compacted revisions that a replica retains. The second watch shows that the server has seen them all.
        for (var i = 0; i < 50; i++)
            await client.Put("idle/other", new string('x', 100_000));
        var revision = await client.Put("idle/done", "");
        Assert.Equal(1, (await client.Next()).WatchId);
        await client.Store.CompactAsync(new CompactionRequest { Revision = revision });

        await Polling.Until(
            "the progress has passed the compaction",
            async () =>
            {
                await client.Send(new WatchRequest { Progress = new WatchProgressRequest() });
                var progress = await client.Next();
                Assert.False(progress.Canceled);
                return progress.Header.Revision;
            },
            progress => progress >= revision);
    }

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    /// <summary>A client with one watch stream.</summary>
    private sealed class WatchStreamClient : IDisposable
    {
        private readonly GrpcChannel _channel;
        private readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _call;

        public WatchStreamClient(GrpcChannel channel)
        {
            _channel = channel;
            Store = new KV.KVClient(channel);
            _call = new Watch.WatchClient(channel).Watch(deadline: DateTime.UtcNow + Polling.DefaultTimeout);
        }

        public KV.KVClient Store { get; }

        public Task Send(WatchRequest request) => _call.RequestStream.WriteAsync(request);

        public async Task<WatchResponse> Next()
        {
            Assert.True(await _call.ResponseStream.MoveNext(CancellationToken.None));
            return _call.ResponseStream.Current;
        }

        public async Task<(long Id, bool IsCreated)> Create(WatchCreateRequest request)
        {
            await Send(new WatchRequest { Create = request });
            var created = await Next();
            return (created.WatchId, created.Created && !created.Canceled);
        }

        public async Task<long> Put(string key, string value) =>
            (await Store.PutAsync(new PutRequest { Key = Bytes(key), Value = Bytes(value) })).Header.Revision;

        public void Dispose()
        {
            _call.Dispose();
            _channel.Dispose();
        }
    }
}
