using Akka.Configuration;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Tests.Store;
using Akka.Smr.Coordination.Tests.Support;
using Akka.Smr.TestKit;
using Google.Protobuf;
using Xunit;
using static Akka.Smr.Coordination.Tests.Store.UnreplicatedStore;

namespace Akka.Smr.Coordination.Tests.Keys;

/// <summary>Replies that exceed one message, in virtual time.</summary>
[Trait("Category", "Slow")]
public sealed class LargeReplyTests
{
    private const string SmallMessages = "akka.smr.group.max-command-bytes = 4000";

    private static readonly KeyOperation ReadTopics = KeyOperation.Get(KeyRange.Prefix("topics/"));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Transaction_that_writes_and_reads_more_than_one_message_returns_everything(int version) =>
        Run($"{SmallMessages}\nakka.smr.group.state-machine-version-limit = {version}", nodes =>
        {
            var keys = Fill(nodes, count: 20, bytes: 1000);
            var done = nodes.Await(keys.Transact([KeyCondition.Missing("owner")], [KeyOperation.Put("owner", "me"), ReadTopics]));
            Assert.Equal(20, done.Read[0].Entries.Count);
            Assert.Equal(done.Revision, nodes.Await(keys.Get("owner"))!.ModRevision);
        });

    [Fact]
    [Hazard(83)]
    public void Transaction_above_the_configured_reply_limit_is_refused_and_changes_nothing() =>
        Run($"{SmallMessages}\nakka.smr.coordination.max-transaction-reply-bytes = 64 KiB", nodes =>
        {
            var keys = Fill(nodes, count: 20, bytes: 1000);
            var refused = Assert.IsType<StoreRefusedException>(
                FailureOf(nodes, keys.Transact([], [KeyOperation.Put("flag", "set"), .. Enumerable.Repeat(ReadTopics, 4)])));
            Assert.Equal(StoreRefusedException.TooExpensive, refused.Code);
            Assert.Contains("65536 (akka.smr.coordination.max-transaction-reply-bytes)", refused.Message, StringComparison.Ordinal);
            Assert.Null(nodes.Await(keys.Get("flag")));
        });

    [Fact]
    public void Limits_in_a_command_are_ignored_while_a_member_runs_version_1() =>
        Run("akka.smr.group.state-machine-version-limit = 1", nodes =>
        {
            Fill(nodes, count: 2, bytes: 1000);
            var request = new TxnRequest { Success = { ReadTopics.Request }, Limits = new ReplyLimits { InlineBytes = 1, TotalBytes = 1 } };
            Assert.Equal(2, nodes.Await(nodes["n1"].Store.Execute<TxnResponse>(request)).Responses[0].ResponseRange.Kvs.Count);
        });

    [Fact]
    public void Compaction_during_paging_reports_that_the_transaction_was_applied() => Run(SmallMessages, nodes =>
    {
        var keys = Fill(nodes, count: 60, bytes: 1000);
        var next = nodes.Await(keys.Put("other", "")) + 1;
        var transaction = keys.Transact([], [KeyOperation.Put("flag", "set"), ReadTopics]);
        nodes.Await(keys.Compact(next));
        var failure = Assert.IsType<SmrUnknownOutcomeException>(FailureOf(nodes, transaction));
        Assert.Equal(UnknownReason.UnreadableReply, failure.Reason);
        Assert.Contains($"applied at revision {next}", failure.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Paged_transactions_and_ranges_equal_unpaged_ones() => Run(SmallMessages, nodes =>
    {
        var (store, model, commands) = (nodes["n1"].Store, new UnreplicatedStore(), new RandomCommands(new Random(7)));
        var paged = 0;
        for (var round = 0; round < 250; round++)
        {
            foreach (var key in (string[])["a", "b", "c", "d"])
            {
                var put = new PutRequest { Key = Bytes(key), Value = Bytes(new string((char)('a' + ((round * key[0]) % 5)), 1600)) };
                model.Execute(put);
                nodes.Await(store.Execute<PutResponse>(put));
            }

            var range = commands.Range(model.State.Revision);
            if (model.Execute(range) is RangeResponse entries)
                Assert.Equal(entries, WithHeader(nodes.Await(store.Range(range)), entries.Header));
            var request = commands.Transaction(model.State.Revision, depth: 0);
            if (model.Execute(request) is not TxnResponse expected)
                continue;
            var actual = nodes.Await(store.Transact(request));
            actual.Header.RaftTerm = expected.Header.RaftTerm;
            Assert.Equal(expected, actual);
            paged += expected.CalculateSize() > store.MaxEntryBytes ? 1 : 0;
        }

        Assert.InRange(paged, 10, 250);

        static RangeResponse WithHeader(RangeResponse response, ResponseHeader header) => new(response) { Header = header };
    });

    [Fact]
    public void Paged_read_sees_earlier_writes_of_its_transaction_and_no_later_ones() => Run(SmallMessages, nodes =>
    {
        var keys = Fill(nodes, count: 6, bytes: 1000);
        var done = nodes.Await(keys.Transact([], [
            ReadTopics, KeyOperation.Delete("topics/0"), KeyOperation.Put("topics/new", ""),
            ReadTopics, KeyOperation.Delete("topics/1"), KeyOperation.Put("topics/z", ""),
            ReadTopics,
        ]));
        Assert.Equal(
            ["0 1 2 3 4 5", "1 2 3 4 5 new", "2 3 4 5 new z"],
            done.Read.Select(read => string.Join(' ', read.Entries.Select(entry => entry.Key["topics/".Length..]))));
    });

    [Fact]
    public void Sessions_and_their_keys_are_listed_in_pages() => Run(SmallMessages, nodes =>
    {
        var store = nodes["n1"].Store;
        long[] ids = [.. Enumerable.Range(-200, 401).Where(id => id != 0).Select(id => (long)id)];
        ByteString[] keys = [.. Enumerable.Range(100, 50).Select(number => Bytes($"{number}{new string('k', 200)}"))];
        nodes.Await(Task.WhenAll(ids.Select(id => store.Execute<Protos.Sessions>(new OpenSession { Id = id, TimeToLiveMs = 600_000 }))));
        nodes.Await(Task.WhenAll(keys.Select(key => store.Execute<PutResponse>(new PutRequest { Key = key, Lease = 1 }))));

        Assert.Equal(ids, nodes.Await(SessionPages.ReadAll(store, default)).Sessions_.Select(session => session.Id));
        var query = new GetSessions { Ids = { 1 }, WithKeys = true };
        Assert.Equal(keys, nodes.Await(SessionPages.ReadOne(store, query, default)).Sessions_.Single().Keys);
    });

    [Fact]
    public void Monotonic_read_at_a_follower_includes_the_nodes_own_write() => Run("", nodes =>
    {
        foreach (var node in (string[])["n1", "n2", "n3"])
        {
            nodes.Await(nodes[node].Keys.Put(node, "written"));
            var read = nodes[node].Store.QueryMonotonic<RangeResponse>(new RangeRequest { Key = Bytes(node) });
            Assert.Single(nodes.Await(read).Kvs);
        }
    });

    private static void Run(string config, Action<SimulatedNodes> script) => SimulatedWorld.Run(1, world =>
    {
        var nodes = new SimulatedNodes(world, ConfigurationFactory.ParseString(config));
        world.RunFor(TimeSpan.FromSeconds(10));
        script(nodes);
    });

    private static KeyStore Fill(SimulatedNodes nodes, int count, int bytes)
    {
        var keys = nodes["n1"].Keys;
        nodes.Await(Task.WhenAll(Enumerable.Range(0, count).Select(number => keys.Put($"topics/{number}", new byte[bytes]))));
        return keys;
    }

    private static Exception? FailureOf(SimulatedNodes nodes, Task task) => Record.Exception(() => nodes.Await(task));
}
