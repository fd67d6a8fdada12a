using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Storage.Feeds;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Tests.Snapshots;
using Xunit;

namespace Akka.Smr.Tests.Feeds;

public sealed class ChunkStoreTests : SnapshotTest
{
    [Fact]
    public void Chunks_that_are_trimmed_while_the_store_opens_are_no_longer_missing()
    {
        var feed = FeedState.Empty with { Closed = [.. Enumerable.Range(1, 3).Select(static n => default(FeedChunk) with { Number = n })] };
        Assert.Equal([1, 2, 3], MissingAfter(chunks => chunks.Expect(feed, static () => { })));

        Assert.Equal([3], MissingAfter(static chunks => chunks.DeleteBelow(3)));
    }

    [Fact]
    public void Replay_replaces_a_stored_event_that_has_the_same_bytes_in_other_places()
    {
        MissingAfter(static chunks => chunks.Put(Unordered("from a to b"), static () => { }));

        MissingAfter(static chunks => chunks.Put(Unordered("from b to a"), static () => { }));

        Assert.EndsWith("from b to a", LoadAfter(static _ => { }), StringComparison.Ordinal);
    }

    [Fact]
    public void Chunk_whose_digest_ignores_the_order_is_fetched_again_after_a_divergence()
    {
        var right = Unordered("from b to a");
        MissingAfter(static chunks => chunks.Put(Unordered("from a to b"), static () => { }));

        Assert.Equal([1], MissingAfter(chunks => chunks.Verify([right.Chunk])));
        Assert.Empty(LoadAfter(chunks => chunks.Verify([right.Chunk])));

        var fetched = LoadAfter(chunks =>
        {
            chunks.Verify([right.Chunk]);
            chunks.Put(right, static () => { });
        });
        Assert.EndsWith("from b to a", fetched, StringComparison.Ordinal);
    }

    [Fact]
    public void Split_bundle_saves_all_its_chunks_at_once_as_separate_records()
    {
        Script.Rule = static call => call.Operation == StoreOperation.Save ? StoreFault.Held : StoreFault.None;
        StartSplitBundle();
        AwaitCondition(() => Script.Calls.Count(static call => call.Operation == StoreOperation.Save) == 3);

        Script.Release();

        Assert.Empty(ExpectMsg<long[]>());
        Assert.Equal([1, 2, 3], Script.RowsOf("chunks").Select(static row => ChunkStore.ChunkOf(row.Metadata.SequenceNr)));
        Assert.EndsWith("from b to a", LoadAfter(static _ => { }), StringComparison.Ordinal);
    }

    [Fact]
    public void Split_bundle_fails_if_one_save_fails_before_the_others_succeed()
    {
        Script.Rule = static call => call.Operation != StoreOperation.Save ? StoreFault.None
            : ChunkStore.ChunkOf(call.Number) == 1 ? StoreFault.Fails
            : StoreFault.Held;
        StartSplitBundle();

        // Akka.NET deletes a snapshot whose save has failed.
        AwaitCondition(() => Script.Calls.Any(static call => call.Operation == StoreOperation.Delete)
            && Script.Calls.Count(static call => call.Operation == StoreOperation.Save) == 3);
        Script.Release();

        Assert.Contains("the disk is full", ExpectMsg<string>(), StringComparison.Ordinal);
        Assert.Equal(2, Script.RowsOf("chunks").Count);
    }

    private static void AppendThree(ChunkStore chunks)
    {
        var filled = Unordered("from b to a");
        chunks.ChunksPerRecord = 3;
        foreach (var number in Enumerable.Range(1, 3))
            chunks.Append(filled with { Chunk = filled.Chunk with { Number = number } }, static () => { });
    }

    private static FilledChunk Unordered(string payload) =>
        (FeedState.Empty.Open.Add(Encoding.UTF8.GetBytes(payload), 0, 0) with { IgnoresOrder = true }).Close();

    private string LoadAfter(Action<ChunkStore> whileOpening)
    {
        var reader = CreateTestProbe();
        MissingAfter(chunks =>
        {
            whileOpening(chunks);
            chunks.Await(() => chunks.Load(Unordered("from b to a").Chunk, read => reader.Ref.Tell(Encoding.UTF8.GetString(read.Span))));
        });
        return reader.ExpectMsg<string>();
    }

    private void StartSplitBundle()
    {
        Action<ChunkStore> append = AppendThree;
        Sys.ActorOf(Props.Create(() => new Owner(Settings, append, TestActor, true)));
    }

    private long[] MissingAfter(Action<ChunkStore> whileOpening)
    {
        Sys.ActorOf(Props.Create(() => new Owner(Settings, whileOpening, TestActor, false)));
        return ExpectMsg<long[]>();
    }

    private sealed class Owner : ReceiveActor
    {
        public Owner(GroupSettings settings, Action<ChunkStore> whileOpening, IActorRef test, bool splitsBundles)
        {
            var store = new SnapshotStoreClient(Context, settings);
            var chunks = new ChunkStore(store, "chunks", failure => test.Tell(failure), splitsBundles);
            chunks.Open();
            whileOpening(chunks);
            chunks.Await(() => test.Tell(chunks.Missing.ToArray()));
            Receive<SnapshotStoreCall.Answered>(answer => store.OnAnswered(answer));
        }
    }
}
