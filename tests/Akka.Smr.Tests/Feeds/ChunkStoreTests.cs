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

    private long[] MissingAfter(Action<ChunkStore> whileOpening)
    {
        Sys.ActorOf(Props.Create(() => new Owner(Settings, whileOpening, TestActor)));
        return ExpectMsg<long[]>();
    }

    private sealed class Owner : ReceiveActor
    {
        public Owner(GroupSettings settings, Action<ChunkStore> whileOpening, IActorRef test)
        {
            var store = new SnapshotStoreClient(Context, settings);
            var chunks = new ChunkStore(store, "chunks", failure => test.Tell(failure));
            chunks.Open();
            whileOpening(chunks);
            chunks.Await(() => test.Tell(chunks.Missing.ToArray()));
            Receive<SnapshotStoreCall.Answered>(answer => store.OnAnswered(answer));
        }
    }
}
