using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Xunit;
using static Akka.Smr.Coordination.Protos.Compare.Types;
using static Akka.Smr.Coordination.Protos.RangeRequest.Types;
using static Akka.Smr.Coordination.Tests.Store.UnreplicatedStore;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>Tests special cases of etcd's transactions and ranges. Everything else is compared with <see cref="NaiveStore"/>.</summary>
public sealed class TransactionTests
{
    private readonly UnreplicatedStore _store = new();

    [Fact]
    public void A_missing_key_has_no_value_but_a_version_of_0()
    {
        Assert.False(Holds(new Compare { Key = Bytes("a"), Target = CompareTarget.Value, Value = Bytes("") }));
        Assert.False(
            Holds(new Compare { Key = Bytes("a"), Target = CompareTarget.Value, Result = CompareResult.NotEqual, Value = Bytes("x") }));
        Assert.True(Holds(new Compare { Key = Bytes("a"), Target = CompareTarget.Version, Version = 0 }));
    }

    [Fact]
    public void Nested_conditions_see_the_state_before_the_transaction()
    {
        var isThere = new Compare { Key = Bytes("a"), Target = CompareTarget.Version, Result = CompareResult.Greater };
        var inner = new TxnRequest { Compare = { isThere }, Success = { Put("seen") }, Failure = { Put("unseen") } };
        var answer = _store.Execute<TxnResponse>(new TxnRequest { Success = { Put("a"), new RequestOp { RequestTxn = inner } } });
        Assert.False(answer.Responses[1].ResponseTxn.Succeeded);
        Assert.Equal(["a=", "unseen="], _store.Read("\0", "\0"));
    }

    [Fact]
    public void Rejected_transaction_changes_nothing()
    {
        Assert.Equal(StoreError.SessionNotFound, _store.Refusal(new TxnRequest { Success = { Put("a"), Put("b", session: 9) } }));
        Assert.Equal(StoreError.DuplicateKey, _store.Refusal(new TxnRequest { Failure = { Put("a"), Put("a") } }));
        Assert.Equal(StoreError.KeyNotFound, _store.Refusal(new TxnRequest { Success = { new RequestOp() } }));
        Assert.Equal(StoreError.EmptyKey, _store.Refusal(new TxnRequest { Compare = { new Compare() } }));
    }

    [Fact]
    public void Transaction_with_too_many_range_deletions_is_rejected()
    {
        var txn = new TxnRequest();
        txn.Success.AddRange(
            Enumerable.Range(0, 200).Select(
                i => new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = Bytes("a"), RangeEnd = Bytes("b") } }));
        Assert.Equal(StoreError.TooMany, _store.Refusal(txn));
    }

    [Fact]
    public void Read_only_transaction_allows_several_reads_and_rejects_writes()
    {
        _store.Put("a");
        var read = new RequestOp { RequestRange = new RangeRequest { Key = Bytes("a") } };
        Assert.Equal(2, _store.Execute<TxnResponse>(new ReadTxn { Txn = new TxnRequest { Success = { read, read } } }).Responses.Count);
        Assert.Equal(
            StoreError.Invalid, _store.Refusal(new ReadTxn { Txn = new TxnRequest { Success = { read }, Failure = { Put("a") } } }));
    }

    [Fact]
    public void Limit_without_a_sort_order_is_applied_in_key_order_before_sorting()
    {
        _store.Put("a", "9");
        _store.Put("b", "8");
        _store.Put("c", "1");
        var range = _store.Execute<RangeResponse>(
            new RangeRequest { Key = Bytes("a"), RangeEnd = Bytes("\0"), Limit = 1, SortTarget = SortTarget.Value });
        Assert.Equal(("b=8", true, 3), (Text(Assert.Single(range.Kvs)), range.More, range.Count));
    }

    [Fact]
    public void Store_error_round_trips_as_text_and_other_text_does_not_parse()
    {
        var error = _store.Execute<StoreError>(new PutRequest());
        Assert.True(StoreError.TryParse(error.ToString(), out var read));
        Assert.Equal(error, read);
        Assert.All(["", "no code", "Two words: no code", ": none", null], text => Assert.False(StoreError.TryParse(text, out _)));
    }

    private static RequestOp Put(string key, long session = 0) =>
        new() { RequestPut = new PutRequest { Key = Bytes(key), Value = ByteString.Empty, Lease = session } };

    private bool Holds(Compare condition) => _store.Execute<TxnResponse>(new TxnRequest { Compare = { condition } }).Succeeded;
}
