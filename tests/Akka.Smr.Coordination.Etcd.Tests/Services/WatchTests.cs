using Akka.Smr.Cluster.Tests;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Tests.Comparison;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Xunit;
using Change = Akka.Smr.Coordination.Protos.Event;

namespace Akka.Smr.Coordination.Etcd.Tests.Services;

[Collection(Rivals.Name)]
public class WatchTests(Rivals rivals)
{
    [Theory, MemberData(nameof(Rivals.Each), MemberType = typeof(Rivals))]
    public async Task Many_watches_share_a_stream_and_each_is_told_its_own(string server)
    {
        using var talk = new Conversation(rivals.ChannelTo(server));
        for (var i = 0; i < 50; i++)
            Assert.Equal((i, true), await talk.Create(new WatchCreateRequest { Key = Bytes($"m/{i}") }));
        var all = await talk.Create(new WatchCreateRequest { Key = Bytes("m/"), RangeEnd = Bytes("m0"), WatchId = 1000, PrevKv = true });
        Assert.Equal((1000, true), all);
        await talk.Put("m/7", "a");
        await talk.Put("m/7", "b");

        var told = new List<WatchResponse>();
        while (told.Sum(static answer => answer.Events.Count) < 4)
            told.Add(await talk.Next());
        Assert.Equal([7, 1000], told.Select(static answer => answer.WatchId).Distinct().Order());
        var last = told.Last(static answer => answer.WatchId == 1000);
        Assert.Equal(("b", "a"), (last.Events[^1].Kv.Value.ToStringUtf8(), last.Events[^1].PrevKv.Value.ToStringUtf8()));
        Assert.Equal(last.Header.Revision, last.Events[^1].Kv.ModRevision);
    }

    [Theory, MemberData(nameof(Rivals.Each), MemberType = typeof(Rivals))]
    public async Task A_watch_tells_only_what_it_was_asked_for(string server)
    {
        using var talk = new Conversation(rivals.ChannelTo(server));
        await talk.Create(new WatchCreateRequest { Key = Bytes("f/a"), Filters = { WatchCreateRequest.Types.FilterType.Noput } });
        await talk.Create(new WatchCreateRequest { Key = Bytes("f/a"), Filters = { WatchCreateRequest.Types.FilterType.Nodelete } });
        await talk.Put("f/a", "1");
        var put = await talk.Next();
        Assert.Equal((1, Change.Types.EventType.Put), (put.WatchId, put.Events.Single().Type));
        await talk.Store.DeleteRangeAsync(new DeleteRangeRequest { Key = Bytes("f/a") });
        var deletion = await talk.Next();
        Assert.Equal((0, Change.Types.EventType.Delete), (deletion.WatchId, deletion.Events.Single().Type));
    }

    [Theory, MemberData(nameof(Rivals.Each), MemberType = typeof(Rivals))]
    public async Task A_cancelled_watch_tells_nothing_more(string server)
    {
        using var talk = new Conversation(rivals.ChannelTo(server));
        await talk.Create(new WatchCreateRequest { Key = Bytes("x/a") });
        await talk.Create(new WatchCreateRequest { Key = Bytes("x/a") });
        await talk.Say(new WatchRequest { Cancel = new WatchCancelRequest { WatchId = 0 } });
        var cancelled = await talk.Next();
        Assert.Equal((0, true, ""), (cancelled.WatchId, cancelled.Canceled, cancelled.CancelReason));
        await talk.Put("x/a", "1");
        Assert.Equal(1, (await talk.Next()).WatchId);
    }

    [Theory, MemberData(nameof(Rivals.Each), MemberType = typeof(Rivals))]
    public async Task What_is_compacted_is_said(string server)
    {
        using var talk = new Conversation(rivals.ChannelTo(server));
        await talk.Put("o/a", "1");
        var revision = await talk.Put("o/a", "2");
        await talk.Store.CompactAsync(new CompactionRequest { Revision = revision });

        Assert.Equal((0, true), await talk.Create(new WatchCreateRequest { Key = Bytes("o/a"), StartRevision = revision - 1 }));
        var ended = await talk.Next();
        Assert.Equal((0, true, revision), (ended.WatchId, ended.Canceled, ended.CompactRevision));
        Assert.Equal((1, true), await talk.Create(new WatchCreateRequest { Key = Bytes("o/a"), StartRevision = revision }));
        Assert.Equal("2", (await talk.Next()).Events.Single().Kv.Value.ToStringUtf8());
    }

    [Theory, MemberData(nameof(Rivals.Each), MemberType = typeof(Rivals))]
    public async Task Progress_is_said_when_asked_for_once_all_before_is_told(string server)
    {
        using var talk = new Conversation(rivals.ChannelTo(server));
        await talk.Create(new WatchCreateRequest { Key = Bytes("g/a") });
        var elsewhere = await talk.Put("elsewhere", "1");
        await Patience.Until(
            "all watches are that far",
            async () =>
            {
                await talk.Say(new WatchRequest { Progress = new WatchProgressRequest() });
                var progress = await talk.Next();
                Assert.Equal((-1, 0), (progress.WatchId, progress.Events.Count));
                return progress.Header.Revision;
            },
            revision => revision >= elsewhere);
    }

    [Theory, MemberData(nameof(Rivals.Each), MemberType = typeof(Rivals))]
    public async Task A_number_can_not_be_two_watches(string server)
    {
        using var talk = new Conversation(rivals.ChannelTo(server));
        await talk.Create(new WatchCreateRequest { Key = Bytes("y/a"), WatchId = 5 });
        await talk.Say(new WatchRequest { Create = new WatchCreateRequest { Key = Bytes("y/a"), WatchId = 5 } });
        var refused = await talk.Next();
        Assert.Equal((-1, true, true, "mvcc: duplicate watch ID provided on the WatchStream"), (refused.WatchId, refused.Created, refused.Canceled, refused.CancelReason));
    }

    [Theory, MemberData(nameof(Rivals.Each), MemberType = typeof(Rivals))]
    public async Task A_client_that_reads_late_misses_nothing(string server)
    {
        using var talk = new Conversation(rivals.ChannelTo(server));
        await talk.Create(new WatchCreateRequest { Key = Bytes("s/"), RangeEnd = Bytes("s0") });
        var text = new string('x', 16 * 1024);
        const int puts = 300;
        await Task.WhenAll(Enumerable.Range(0, puts).Select(i => talk.Put($"s/{i}", text)));

        var told = new List<Change>();
        while (told.Count < puts)
            told.AddRange((await talk.Next()).Events);
        Assert.Equal(puts, told.Select(static change => change.Kv.Key).Distinct().Count());
        Assert.Equal(told.Select(static change => change.Kv.ModRevision).Order(), told.Select(static change => change.Kv.ModRevision));
    }

    [Theory, MemberData(nameof(Rivals.Each), MemberType = typeof(Rivals))]
    public async Task Large_previous_value_is_included(string server)
    {
        using var talk = new Conversation(rivals.ChannelTo(server));

        // Together the values exceed the largest reply of this node, 1 MiB.
        await talk.Put("large/a", new string('a', 600_000));
        await talk.Create(new WatchCreateRequest { Key = Bytes("large/a"), PrevKv = true });
        await talk.Put("large/a", new string('b', 600_001));
        var change = (await talk.Next()).Events.Single();
        Assert.Equal((600_000, 600_001), (change.PrevKv?.Value.Length, change.Kv.Value.Length));
    }

    [Theory, MemberData(nameof(Rivals.Each), MemberType = typeof(Rivals))]
    public async Task Empty_range_is_refused(string server)
    {
        using var talk = new Conversation(rivals.ChannelTo(server));
        foreach (var end in new[] { "a", "b" })
        {
            await talk.Say(new WatchRequest { Create = new WatchCreateRequest { Key = Bytes("b"), RangeEnd = Bytes(end) } });
            var refused = await talk.Next();
            Assert.Equal((-1, true, true), (refused.WatchId, refused.Created, refused.Canceled));
            Assert.Equal("mvcc: watcher range is empty", refused.CancelReason);
        }

        Assert.Equal((0, true), await talk.Create(new WatchCreateRequest { Key = Bytes("b"), RangeEnd = Bytes("\0") }));
    }

    [Theory, MemberData(nameof(Rivals.Each), MemberType = typeof(Rivals))]
    public async Task Progress_of_an_idle_watch_advances_after_a_compaction(string server)
    {
        using var talk = new Conversation(rivals.ChannelTo(server));
        await talk.Create(new WatchCreateRequest { Key = Bytes("idle/a") });
        await talk.Create(new WatchCreateRequest { Key = Bytes("idle/done") });

        // More than the compacted revisions that a replica retains. The second watch shows that the server has seen them all.
        for (var i = 0; i < 50; i++)
            await talk.Put("idle/other", new string('x', 100_000));
        var revision = await talk.Put("idle/done", "");
        Assert.Equal(1, (await talk.Next()).WatchId);
        await talk.Store.CompactAsync(new CompactionRequest { Revision = revision });

        await Patience.Until(
            "the progress has passed the compaction",
            async () =>
            {
                await talk.Say(new WatchRequest { Progress = new WatchProgressRequest() });
                var progress = await talk.Next();
                Assert.False(progress.Canceled);
                return progress.Header.Revision;
            },
            progress => progress >= revision);
    }

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    /// <summary>A client with one watch stream.</summary>
    private sealed class Conversation : IDisposable
    {
        private readonly GrpcChannel _channel;
        private readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _call;

        public Conversation(GrpcChannel channel)
        {
            _channel = channel;
            Store = new KV.KVClient(channel);
            _call = new Watch.WatchClient(channel).Watch(deadline: DateTime.UtcNow + Patience.Long);
        }

        public KV.KVClient Store { get; }

        public Task Say(WatchRequest request) => _call.RequestStream.WriteAsync(request);

        public async Task<WatchResponse> Next()
        {
            Assert.True(await _call.ResponseStream.MoveNext(CancellationToken.None));
            return _call.ResponseStream.Current;
        }

        public async Task<(long Id, bool IsCreated)> Create(WatchCreateRequest request)
        {
            await Say(new WatchRequest { Create = request });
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
