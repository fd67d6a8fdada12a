using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Google.Protobuf;
using Xunit;
using static Akka.Smr.Coordination.Tests.Store.UnreplicatedStore;

namespace Akka.Smr.Coordination.Tests.Store;

public sealed class CompactedTailTests
{
    private readonly UnreplicatedStore _store = new();

    [Theory]
    [InlineData(CompactedTail.MaxRevisions + 2000, 0, CompactedTail.MaxRevisions)]
    [InlineData(20, 1_000_000, 4)]
    public void Tail_keeps_the_newest_revisions_within_its_limits(int writes, int valueBytes, int kept)
    {
        _store.Put("a");
        Compact(_store.Put("a"));
        var value = new string('x', valueBytes);
        for (var i = 0; i < writes; i++)
            _store.Put("a", value);
        var first = _store.State.Revision - kept;
        Compact(_store.State.Revision);

        Assert.Equal(first, Read(after: first - 1).Events[0].Kv.ModRevision);
        Assert.Equal(_store.State.Revision, Read(after: first - 2).CompactRevision);
    }

    [Fact]
    public void Automatic_compaction_fills_the_tail_and_snapshots_omit_it()
    {
        _store.Execute<StoreStatus>(new LimitHistory { MaxRevisions = 20 });
        for (var i = 0; i < 100; i++)
            _store.Put("a");
        Assert.Equal(Enumerable.Range(2, 100), Read(after: 1).Events.Select(change => (int)change.Kv.ModRevision));

        var snapshot = Snapshot();
        _store.Restore();
        Assert.Equal(snapshot, Snapshot());
        Assert.Equal(_store.State.Compacted, Read(after: 1).CompactRevision);
    }

    private List<ByteString> Snapshot() => [.. StoreParts.Split(_store.State).Select(part => part.ToByteString())];

    private void Compact(long revision) => _store.Execute<CompactionResponse>(new CompactionRequest { Revision = revision });

    private Changes Read(long after) =>
        _store.Execute<Changes>(new ReadChanges { AfterRevision = after, Spans = { Span("a") }, Established = true });
}
