using System.Buffers;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Google.Protobuf;
using Xunit;
using static Akka.Smr.Coordination.Tests.Store.UnreplicatedStore;

namespace Akka.Smr.Coordination.Tests.Store;

[Hazard(83)]
[Trait("Category", "Slow")]
public sealed class RequestBudgetTests
{
    private static readonly ReplyLimits Limits = new() { InlineBytes = 100_000, TotalBytes = 64 << 20 };

    private readonly UnreplicatedStore _store = new();

    [Fact]
    public void Transaction_with_limits_is_refused_when_its_reply_exceeds_them()
    {
        Fill(keys: 100, bytes: 100_000);
        var error = _store.Execute<StoreError>(Transaction(Limits, Read(), times: 127));
        Assert.Equal(StoreError.TooExpensive, error.Code);
        Assert.Contains("the limit is 67108864", error.Sentence, StringComparison.Ordinal);
        Assert.Empty(_store.Read("flag"));
    }

    [Fact]
    public void Transaction_is_refused_when_it_examines_too_many_keys()
    {
        Fill(keys: 2000, bytes: 0);
        var filtered = Read();
        filtered.RequestRange.MinModRevision = long.MaxValue;
        Assert.Equal(StoreError.TooExpensive, _store.Refusal(Transaction(Limits, filtered, times: 600)));

        var condition = new Compare { Key = Bytes("k"), RangeEnd = Bytes("l"), Result = Compare.Types.CompareResult.Greater };
        var comparing = new TxnRequest { Compare = { Enumerable.Repeat(condition, 600) }, Limits = Limits };
        Assert.Equal(StoreError.TooExpensive, _store.Refusal(comparing));

        var historic = new RequestOp { RequestRange = new RangeRequest { Key = Bytes("k0"), Revision = 1 } };
        Assert.Equal(StoreError.TooExpensive, _store.Refusal(Transaction(Limits, historic, times: 1500)));
        _store.Execute<TxnResponse>(Transaction(Limits, filtered, times: 400));
    }

    [Fact]
    public void Transaction_is_refused_when_the_results_alone_exceed_one_message()
    {
        var limits = new ReplyLimits(Limits) { InlineBytes = 1000 };
        Assert.Equal(StoreError.TooExpensive, _store.Refusal(Transaction(limits, Read(), times: 200)));
    }

    [Fact]
    public void Transaction_is_refused_when_it_would_compact_the_revision_of_its_omitted_entries()
    {
        Fill(keys: 3, bytes: 50_000);
        _store.Execute<StoreStatus>(new LimitHistory { MaxRevisions = 1 });
        Assert.Equal(StoreError.TooExpensive, _store.Refusal(Transaction(Limits, Read(), times: 1)));
    }

    [Fact]
    public void Query_without_limits_is_refused_above_64_MiB()
    {
        Fill(keys: 100, bytes: 1 << 20);
        Assert.Equal(StoreError.TooExpensive, _store.Refusal(Read().RequestRange));
        Assert.Equal(StoreError.TooExpensive, _store.Refusal(new ReadTxn { Txn = new TxnRequest { Success = { Read() } } }));
    }

    [Fact]
    public void Command_without_limits_is_applied_without_building_its_reply()
    {
        Fill(keys: 100, bytes: 100_000);
        var allocated = GC.GetAllocatedBytesForCurrentThread();
        var reply = _store.Execute<StreamedResponse>(Transaction(limits: null, Read(), times: 127));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 10_000_000);
        Assert.InRange(reply.Length, 1_270_000_000, 1_271_000_000);
        Assert.Single(_store.Read("flag"));
    }

    [Fact]
    public void Command_without_limits_fails_as_in_release_1_0_when_its_reply_exceeds_2_GiB()
    {
        Fill(keys: 100, bytes: 100_000);
        Assert.Equal(StoreError.TooExpensive, _store.Refusal(Transaction(limits: null, Read(), times: 215)));
    }

    [Fact]
    public void Streamed_reply_has_the_bytes_of_the_complete_reply()
    {
        var commands = new RandomCommands(new Random(1));
        var (streamed, value) = (0, ByteString.CopyFrom(new byte[550_000]));
        for (var round = 0; round < 1500; round++)
        {
            foreach (var key in (string[])["a", "b", "d"])
                _store.Execute(new PutRequest { Key = Bytes(key), Value = value });
            var (request, before) = (commands.Transaction(_store.State.Revision, depth: 0), _store.State);
            if (_store.Execute(request) is not StreamedResponse reply)
                continue;
            streamed++;
            var whole = new TxnRequest(request) { Limits = new ReplyLimits { InlineBytes = 64 << 20, TotalBytes = 64 << 20 } };
            var expected = Assert.IsType<TxnResponse>(KeyCommands.Transact(before, whole, _store.Now).Reply).ToByteArray();
            var written = new ArrayBufferWriter<byte>();
            reply.WriteTo(written);
            Assert.Equal(expected.Length, reply.Length);
            Assert.True(written.WrittenSpan.SequenceEqual(expected), $"Round {round}: {request}");
        }

        Assert.InRange(streamed, 40, 1500);
    }

    private static RequestOp Read() => new() { RequestRange = new RangeRequest { Key = Bytes("k"), RangeEnd = Bytes("l") } };

    private static TxnRequest Transaction(ReplyLimits? limits, RequestOp read, int times) => new()
    {
        Success = { new RequestOp { RequestPut = new PutRequest { Key = Bytes("flag") } }, Enumerable.Repeat(read, times) },
        Limits = limits,
    };

    private void Fill(int keys, int bytes)
    {
        var value = ByteString.CopyFrom(new byte[bytes]);
        for (var key = 0; key < keys; key++)
            _store.Execute<PutResponse>(new PutRequest { Key = Bytes($"k{key}"), Value = value });
    }
}
