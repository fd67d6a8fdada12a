using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Xunit;
using static Akka.Smr.Coordination.Tests.Store.UnreplicatedStore;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>Tests reading the changes after a revision, and their retention.</summary>
public sealed class ChangeTests
{
    private readonly UnreplicatedStore _store = new();

    /// <summary>
    /// Hazard 77: a watch that is disconnected during a compaction must not silently miss deletions. The reply reports that the next
    /// revision is compacted, and where the history starts.
    /// </summary>
    [Fact]
    public void Reading_compacted_changes_reports_the_compact_revision()
    {
        _store.Put("a");
        _store.Put("b");
        _store.Delete("a");
        _store.Put("c");
        _store.Execute<CompactionResponse>(new CompactionRequest { Revision = 5 });

        var late = _store.Execute<Changes>(new ReadChanges { AfterRevision = 3, Spans = { Span("a") } });
        Assert.Equal((5, 0, 3), (late.CompactRevision, late.Events.Count, late.UpToRevision));
        Assert.Equal(["5 c="], _store.Changes(after: 4));
    }

    /// <summary>Hazard 77: a deletion at exactly the compacted revision is still delivered.</summary>
    [Fact]
    public void Deletion_at_the_compacted_revision_is_delivered()
    {
        _store.Put("a");
        _store.Delete("a");
        _store.Execute<CompactionResponse>(new CompactionRequest { Revision = 3 });
        Assert.Equal(["3 -a"], _store.Changes(after: 2));
        _store.Restore();
        Assert.Equal(["3 -a"], _store.Changes(after: 2));
    }

    [Fact]
    public void Revision_is_split_only_if_it_alone_exceeds_the_page_size()
    {
        var txn = new TxnRequest();
        txn.Success.AddRange(
            Enumerable.Range(0, 50).Select(
                i => new RequestOp { RequestPut = new PutRequest { Key = Bytes($"k{i:00}"), Value = Bytes("some text") } }));
        _store.Execute<TxnResponse>(txn);
        _store.Put("later", new string('x', 1000));

        var request = new ReadChanges { AfterRevision = 1, MaxBytes = 2000, Spans = { Span("\0", "\0") } };
        var whole = _store.Execute<Changes>(request);
        Assert.Equal((50, 2, 3, 0), (whole.Events.Count, whole.UpToRevision, whole.Header.Revision, whole.Cut));
        request.MaxBytes = 1000;
        var part = _store.Execute<Changes>(request);
        Assert.Equal((part.Events.Count, 1), (part.Cut, part.UpToRevision));
        Assert.InRange(part.Cut, 1, 49);
    }

    [Fact]
    public void Reading_after_a_future_revision_returns_no_earlier_changes()
    {
        _store.Put("a");
        var answer = _store.Execute<Changes>(new ReadChanges { AfterRevision = 9, Spans = { Span("a") } });
        Assert.Equal((0, 9), (answer.Events.Count, answer.UpToRevision));
    }

    [Fact]
    public void History_stays_within_its_limits()
    {
        _store.Execute<StoreStatus>(new LimitHistory { MaxRevisions = 100, MaxBytes = 1 << 20 });
        for (var i = 0; i < 1000; i++)
        {
            _store.Put("a", $"{i}");
            var status = _store.Execute<StoreStatus>(new GetStoreStatus());
            Assert.InRange(status.HistoryRevisions, Math.Min(i + 1, 94), 100);
        }

        for (var i = 0; i < 30; i++)
        {
            _store.Put("a", new string('x', 100_000));
            Assert.InRange(_store.State.History.Bytes, 1, 1 << 20);
        }

        _store.Put("a", new string('x', 2 << 20));
        Assert.Equal(1, _store.Execute<StoreStatus>(new GetStoreStatus()).HistoryRevisions);
        Assert.Equal(StoreError.Compacted, _store.Refusal(new RangeRequest { Key = Bytes("a"), Revision = _store.State.Revision - 1 }));
    }
}
