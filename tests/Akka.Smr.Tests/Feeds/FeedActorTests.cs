using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Tests;
using Akka.Smr.Replicas.Feeds;
using Akka.Smr.StateMachines;
using Akka.Smr.Tests.Snapshots;
using Akka.Smr.Tests.Support;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Feeds;

/// <summary>Tests how a replica stores its feed, fetches missing chunks and serves readers.</summary>
public sealed class FeedActorTests : SnapshotTest
{
    private const string Chunks = "-events";
    private const int EventsInChunk = 16;

    private readonly TestProbe _reader;
    private long _questions;

    public FeedActorTests() => _reader = CreateTestProbe("reader");

    [Fact]
    [Hazard(39)]
    public void A_snapshot_waits_until_the_chunks_are_stored_that_only_the_log_could_make_again()
    {
        var feed = Open();
        Script.Rule = call => call.Record is SnapshotPiece ? StoreFault.Held : StoreFault.None;
        feed.Tell(Publish(FeedState.Empty, 100));
        feed.Tell(new StoreChunks(Meta(9)));
        AwaitCondition(() => Script.Calls.Any(call => call.Record is SnapshotPiece));
        Assert.False(Replica.HasMessages);

        // The events are served while the save is pending.
        Assert.Equal(1, Read(feed, 0).First);
        Script.Rule = _ => StoreFault.None;
        Script.Release();
        Assert.Null(Replica.ExpectMsg<ChunksStored>().Failure);
        Assert.Equal(100 / EventsInChunk, Script.RowsOf(Chunks).Count);
    }

    [Fact]
    public void A_store_that_fails_fails_the_snapshot_and_not_the_feed()
    {
        var feed = Open();
        Script.Rule = call => call.Act == StoreAct.Save ? StoreFault.Fails : StoreFault.None;
        feed.Tell(Publish(FeedState.Empty, 20));
        feed.Tell(new StoreChunks(Meta(9)));
        Assert.Contains("the disk is full", Replica.ExpectMsg<ChunksStored>().Failure, StringComparison.Ordinal);

        Script.Rule = _ => StoreFault.None;
        do
        {
            // An earlier failure may still be in flight.
            feed.Tell(new StoreChunks(Meta(10)));
        }
        while (Replica.ExpectMsg<ChunksStored>().Failure is not null);

        Assert.NotEmpty(Script.RowsOf(Chunks));
    }

    [Fact]
    public void When_the_log_is_run_again_nothing_is_stored_twice()
    {
        var news = Publish(FeedState.Empty, 100);
        Store(Open(), news);
        var saves = Saves();
        var feed = Open();
        Store(feed, news);
        Assert.Equal(saves, Saves());
        Assert.Equal(Enumerable.Range(1, 100), ReadAll(feed, 0));
    }

    [Fact]
    public void A_member_that_has_installed_a_snapshot_fetches_what_it_lacks_and_passes_readers_on_until_then()
    {
        var news = Publish(FeedState.Empty, 100);
        var other = Open(member: 2);
        Store(other, news);
        var feed = Open();
        feed.Tell(news with { Closed = [], IsRestored = true });
        Replica.ExpectMsg(new EventsMissing(news.State.Open.First - 1));
        Replica.ExpectMsg<GetPeerReplicas>();
        Replica.ExpectMsg<EventsCounted>();
        Assert.Equal(EventsAnswer.NotHere, Read(feed, 3).Kind);

        // One peer has no chunks, one has different bytes, and one has the right chunks.
        var (poor, liar, rich) = (CreateTestProbe(), CreateTestProbe(), Peer(other));
        feed.Tell(new OtherReplicas([poor.Ref, liar.Ref, rich.Ref]));
        poor.Reply(new EventsPage(poor.ExpectMsg<ReadEvents>().Id, EventsAnswer.NotHere, 0, default));
        var asked = liar.ExpectMsg<ReadEvents>();
        liar.Reply(new EventsPage(asked.Id, EventsAnswer.Events, 1, Publish(FeedState.Empty, EventsInChunk, fill: 7).State.Open.Events));
        Replica.FishForMessage(message => message is EventsMissing { Count: 0 });
        Assert.Equal(news.Closed.Count, Script.RowsOf($"n1-a1{Chunks}").Count);
        Assert.Equal(Enumerable.Range(1, 100), ReadAll(feed, 0));

        // Events published since then also survive a restart, and nothing is fetched.
        Store(feed, Publish(news.State, 50));
        StopAndWait(feed);
        feed = Open();
        feed.Tell(Publish(news.State, 50) with { Closed = [], IsRestored = true });
        Assert.Equal(Enumerable.Range(1, 150), ReadAll(feed, 0));
    }

    [Fact]
    public void What_is_missing_is_known_after_a_restart_though_its_list_was_not_written_at_first()
    {
        var installed = Publish(FeedState.Empty, 100) with { Closed = [], IsRestored = true };
        var (feed, saves) = (Open(), 0);
        Script.Rule = call => call.Act == StoreAct.Save && Interlocked.Increment(ref saves) == 1 ? StoreFault.Fails : StoreFault.None;
        feed.Tell(installed);
        Replica.FishForMessage(message => message is GetPeerReplicas);
        var later = Publish(installed.State, 50);
        Store(feed, later);
        StopAndWait(feed);

        Open().Tell(later with { Closed = [], IsRestored = true });

        Assert.Equal(installed.State.Open.First - 1, Replica.ExpectMsg<EventsMissing>().Count);
    }

    [Fact]
    public void A_chunk_that_nobody_has_does_not_hold_up_those_behind_it()
    {
        var news = Publish(FeedState.Empty, 200);
        var other = Open(member: 2);
        Store(other, news);
        Script.Replace(Script.RowsOf(Chunks)[1], new SnapshotPiece(new byte[9]));
        var (replica, others) = (CreateTestProbe(), new OtherReplicas([Peer(other).Ref]));
        var feed = Sys.ActorOf(Foster.Props(FeedActor.Props(Settings with { NodeName = "n1", RetryInterval = TimeSpan.FromMilliseconds(50) }, Member(1)), replica.Ref));

        feed.Tell(news with { Closed = [], IsRestored = true });
        replica.FishForMessage(message =>
        {
            if (message is GetPeerReplicas)
                feed.Tell(others);
            return message is EventsMissing { Count: EventsInChunk };
        });

        Assert.Equal(Enumerable.Range((2 * EventsInChunk) + 1, 200 - (2 * EventsInChunk)), ReadAll(feed, 2 * EventsInChunk));
    }

    [Fact]
    public void A_chunk_that_is_damaged_is_fetched_like_one_that_is_missing()
    {
        var news = Publish(FeedState.Empty, 200);
        var (other, feed) = (Open(member: 2), Open());
        Store(other, news);
        Store(feed, news);
        Script.Replace(Script.RowsOf($"n1-a1{Chunks}")[1], new SnapshotPiece(new byte[9]));

        Assert.Equal(EventsAnswer.NotHere, Read(feed, EventsInChunk).Kind);
        Replica.FishForMessage(message => message is GetPeerReplicas);
        feed.Tell(new OtherReplicas([Peer(other).Ref]));
        AwaitCondition(() => Read(feed, EventsInChunk).Kind == EventsAnswer.Events);
        Assert.Equal(Enumerable.Range(1, 200), ReadAll(feed, 0));
    }

    [Fact]
    public void Who_has_all_events_waits_for_the_next_where_there_is_hope()
    {
        var feed = Open();
        var news = Publish(FeedState.Empty, 3);
        feed.Tell(news);
        Assert.Equal(EventsAnswer.NotHere, Read(feed, 3, isFollowing: false).Kind);
        Assert.True(Read(feed, 3) is { Kind: EventsAnswer.Events, Events.IsEmpty: true });

        Ask(feed, 3, TimeSpan.MaxValue);
        Ask(feed, ReadEvents.FromFirstLeft, TimeSpan.Zero);
        Assert.Equal(1, _reader.ExpectMsg<EventsPage>().First);
        feed.Tell(Publish(news.State, 1));
        Assert.Equal(4, _reader.ExpectMsg<EventsPage>().First);
        Assert.True(Read(feed, 4, TimeSpan.FromMilliseconds(20)) is { Kind: EventsAnswer.Events, Events.IsEmpty: true });
    }

    [Fact]
    public void What_is_trimmed_is_deleted_and_named_to_who_comes_too_late()
    {
        var news = Publish(FeedState.Empty, 100);
        var feed = Open();
        Store(feed, news);
        var trimmed = news.State.Trim(3 * EventsInChunk);
        Store(feed, new FeedUpdated(trimmed, []));

        Assert.True(Read(feed, 5) is { Kind: EventsAnswer.Trimmed, First: (3 * EventsInChunk) + 1 });
        AwaitCondition(() => Script.RowsOf(Chunks).Count == trimmed.Closed.Count);
        Assert.Equal(Enumerable.Range((3 * EventsInChunk) + 1, 100 - (3 * EventsInChunk)), ReadAll(feed, ReadEvents.FromFirstLeft));
    }

    /// <summary>Creates a peer replica that serves the given feed.</summary>
    private TestProbe Peer(IActorRef feed)
    {
        var peer = CreateTestProbe();
        peer.SetAutoPilot(new DelegateAutoPilot((asker, question) =>
        {
            feed.Tell(new ServeEvents((ReadEvents)question, asker, IsFollowing: true));
            return AutoPilot.KeepRunning;
        }));
        return peer;
    }

    private int Saves() => Script.Calls.Count(call => call.Act == StoreAct.Save);

    private IActorRef Open(int member = 1) =>
        Sys.ActorOf(Foster.Props(FeedActor.Props(Settings with { NodeName = $"n{member}" }, Member(member)), Replica.Ref));

    /// <summary>Sends a feed update and waits until it is stored.</summary>
    private void Store(IActorRef feed, FeedUpdated news)
    {
        feed.Tell(news);
        feed.Tell(new StoreChunks(Meta(1)));
        Replica.FishForMessage(message => message is ChunksStored { Failure: null });
    }

    private EventsPage Read(IActorRef feed, long after, TimeSpan wait = default, bool isFollowing = true)
    {
        Ask(feed, after, wait, isFollowing);
        return _reader.ExpectMsg<EventsPage>(page => page.Id == _questions);
    }

    private void Ask(IActorRef feed, long after, TimeSpan wait, bool isFollowing = true) =>
        feed.Tell(new ServeEvents(new ReadEvents(++_questions, after, wait), _reader.Ref, isFollowing));

    /// <summary>Reads the sequence numbers of all remaining events, and checks that each event matches its number.</summary>
    private List<int> ReadAll(IActorRef feed, long after)
    {
        var read = new List<int>();
        for (var page = Read(feed, after); !page.Events.IsEmpty; page = Read(feed, read[^1]))
        {
            var (rest, sequence) = (page.Events, (int)page.First);
            while (EventBytes.TryRead(ref rest, out var number, out _))
            {
                Assert.Equal(sequence, number);
                read.Add(sequence++);
            }
        }

        return read;
    }

    /// <summary>Publishes events whose timestamp equals their sequence number. They are large enough that a few fill a chunk.</summary>
    private static FeedUpdated Publish(FeedState state, int count, byte fill = 0)
    {
        var closed = new List<FilledChunk>();
        var payload = new byte[(OpenChunk.MostBytes / EventsInChunk) - EventBytes.SizeOf(0)];
        payload.AsSpan().Fill(fill);
        for (var i = 0; i < count; i++)
            state = state.Add(payload, state.Last + 1, 0, closed);
        return new FeedUpdated(state, closed);
    }
}
