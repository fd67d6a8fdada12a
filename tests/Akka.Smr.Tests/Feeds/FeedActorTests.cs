using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Replicas.Feeds;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Feeds;
using Akka.Smr.Tests.Snapshots;
using Akka.Smr.Tests.Support;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Feeds;

/// <summary>Tests how a replica stores its feed, fetches missing chunks and serves readers.</summary>
[Trait("Category", "Slow")]
public sealed class FeedActorTests : SnapshotTest
{
    private const string Chunks = "-events";
    private const int EventsInChunk = 16;

    private readonly TestProbe _reader;
    private long _questions;

    public FeedActorTests() => _reader = CreateTestProbe("reader");

    [Fact]
    [Hazard(39)]
    public void Snapshot_waits_until_feed_chunks_are_stored()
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
    public void Store_failure_fails_the_snapshot_but_not_the_feed()
    {
        var feed = Open();
        Script.Rule = call => call.Operation == StoreOperation.Save ? StoreFault.Fails : StoreFault.None;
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
    public void Log_replay_does_not_store_chunks_twice()
    {
        var update = Publish(FeedState.Empty, 100);
        Store(Open(), update);
        var saves = Saves();
        var feed = Open();
        Store(feed, update);
        Assert.Equal(saves, Saves());
        Assert.Equal(Enumerable.Range(1, 100), ReadAll(feed, 0));
    }

    [Fact]
    public void Replica_fetches_missing_chunks_after_a_snapshot_install_and_redirects_readers_until_then()
    {
        var update = Publish(FeedState.Empty, 100);
        var other = Open(member: 2);
        Store(other, update);
        var feed = Open();
        feed.Tell(update with { Closed = [], IsRestored = true });
        Replica.ExpectMsg(new EventsMissing(update.State.Open.First - 1, update.State.Open.First - 1));
        Replica.ExpectMsg<GetPeerReplicas>();
        Replica.ExpectMsg<EventsCounted>();
        Assert.Equal(EventsAnswer.NotHere, Read(feed, 3).Kind);

        // One peer has no chunks, one has different bytes, and one has the right chunks.
        var (emptyPeer, divergedPeer, completePeer) = (CreateTestProbe(), CreateTestProbe(), Peer(other));
        feed.Tell(new OtherReplicas([emptyPeer.Ref, divergedPeer.Ref, completePeer.Ref]));
        emptyPeer.Reply(new EventsPage(emptyPeer.ExpectMsg<ReadEvents>().Id, EventsAnswer.NotHere, 0, default));
        var asked = divergedPeer.ExpectMsg<ReadEvents>();
        divergedPeer.Reply(
            new EventsPage(asked.Id, EventsAnswer.Events, 1, Publish(FeedState.Empty, EventsInChunk, fill: 7).State.Open.Events));
        Replica.FishForMessage(message => message is EventsMissing { Count: 0 });
        Assert.Equal(update.Closed.Count, Script.RowsOf($"n1-a1{Chunks}").Count);
        Assert.Equal(Enumerable.Range(1, 100), ReadAll(feed, 0));

        // Events published since then also survive a restart, and nothing is fetched.
        Store(feed, Publish(update.State, 50));
        StopAndWait(feed);
        feed = Open();
        feed.Tell(Publish(update.State, 50) with { Closed = [], IsRestored = true });
        Assert.Equal(Enumerable.Range(1, 150), ReadAll(feed, 0));
    }

    [Fact]
    public void Missing_chunks_are_known_after_a_restart_even_if_the_first_save_of_their_list_failed()
    {
        var installed = Publish(FeedState.Empty, 100) with { Closed = [], IsRestored = true };
        var (feed, saves) = (Open(), 0);
        Script.Rule = call =>
            call.Operation == StoreOperation.Save && Interlocked.Increment(ref saves) == 1 ? StoreFault.Fails : StoreFault.None;
        feed.Tell(installed);
        Replica.FishForMessage(message => message is GetPeerReplicas);
        var later = Publish(installed.State, 50);
        Store(feed, later);
        StopAndWait(feed);

        Open().Tell(later with { Closed = [], IsRestored = true });

        Assert.Equal(installed.State.Open.First - 1, Replica.ExpectMsg<EventsMissing>().Count);
    }

    [Fact]
    public void Unavailable_chunk_does_not_block_fetching_later_chunks()
    {
        var update = Publish(FeedState.Empty, 200);
        var other = Open(member: 2);
        Store(other, update);
        Script.Replace(Script.RowsOf(Chunks)[1], new SnapshotPiece(new byte[9]));
        var (replica, others) = (CreateTestProbe(), new OtherReplicas([Peer(other).Ref]));
        var feed = Sys.ActorOf(
            ForwardingParent.Props(
                FeedActor.Props(Settings with { NodeName = "n1", RetryInterval = TimeSpan.FromMilliseconds(50) }, Member(1)), replica.Ref));

        feed.Tell(update with { Closed = [], IsRestored = true });
        replica.FishForMessage(message =>
        {
            if (message is GetPeerReplicas)
                feed.Tell(others);
            return message is EventsMissing { Count: EventsInChunk };
        });

        Assert.Equal(Enumerable.Range((2 * EventsInChunk) + 1, 200 - (2 * EventsInChunk)), ReadAll(feed, 2 * EventsInChunk));
    }

    [Fact]
    public void Corrupt_chunk_is_fetched_like_a_missing_one()
    {
        var update = Publish(FeedState.Empty, 200);
        var (other, feed) = (Open(member: 2), Open());
        Store(other, update);
        Store(feed, update);
        Script.Replace(Script.RowsOf($"n1-a1{Chunks}")[1], new SnapshotPiece(new byte[9]));

        Assert.Equal(EventsAnswer.NotHere, Read(feed, EventsInChunk).Kind);
        Replica.FishForMessage(message => message is GetPeerReplicas);
        feed.Tell(new OtherReplicas([Peer(other).Ref]));
        AwaitCondition(() => Read(feed, EventsInChunk).Kind == EventsAnswer.Events);
        Assert.Equal(Enumerable.Range(1, 200), ReadAll(feed, 0));
    }

    [Fact]
    public void Caught_up_reader_waits_for_the_next_event_only_if_the_replica_is_following_the_log()
    {
        var feed = Open();
        var update = Publish(FeedState.Empty, 3);
        feed.Tell(update);
        Assert.Equal(EventsAnswer.NotHere, Read(feed, 3, isFollowing: false).Kind);
        Assert.True(Read(feed, 3) is { Kind: EventsAnswer.Events, Events.IsEmpty: true });

        Ask(feed, 3, TimeSpan.MaxValue);
        Ask(feed, ReadEvents.FromOldest, TimeSpan.Zero);
        Assert.Equal(1, _reader.ExpectMsg<EventsPage>().First);
        feed.Tell(Publish(update.State, 1));
        Assert.Equal(4, _reader.ExpectMsg<EventsPage>().First);
        Assert.True(Read(feed, 4, TimeSpan.FromMilliseconds(20)) is { Kind: EventsAnswer.Events, Events.IsEmpty: true });
    }

    [Fact]
    public void Trimmed_chunks_are_deleted_and_late_readers_get_the_first_available_event()
    {
        var update = Publish(FeedState.Empty, 100);
        var feed = Open();
        Store(feed, update);
        var trimmed = update.State.Trim(3 * EventsInChunk);
        Store(feed, new FeedUpdated(trimmed, []));

        Assert.True(Read(feed, 5) is { Kind: EventsAnswer.Trimmed, First: (3 * EventsInChunk) + 1 });
        AwaitCondition(() => Script.RowsOf(Chunks).Count == trimmed.Closed.Count);
        Assert.Equal(Enumerable.Range((3 * EventsInChunk) + 1, 100 - (3 * EventsInChunk)), ReadAll(feed, ReadEvents.FromOldest));
    }

    [Fact]
    public void Bundled_chunks_follow_single_ones_and_are_read_after_a_restart_and_a_replay()
    {
        var (feed, single) = (Open(), Publish(FeedState.Empty, 40));
        var bundled = Publish(single.State, 10 * EventsInChunk) with { AllowsBundles = true };
        Store(feed, single);
        Store(feed, bundled);
        Assert.Equal(4, Saves());

        Store(Open(), bundled);
        Store(feed = Open(), bundled with { Closed = [], IsRestored = true });

        Assert.Equal(Enumerable.Range(1, 200), ReadAll(feed, 0));
        Assert.Equal(4, Saves());
    }

    [Fact]
    public void Trim_inside_a_bundle_removes_exactly_the_trimmed_chunks_whichever_step_fails_first()
    {
        for (var step = 1; step <= 4; step++)
        {
            var update = Publish(FeedState.Empty, 100) with { AllowsBundles = true };
            var trim = update with { State = update.State.Trim(3 * EventsInChunk), Closed = [] };
            var feed = Open(member: step);
            Store(feed, update);
            FailChange(step);
            Store(feed, trim);
            FailChange(0);

            Store(feed = Open(member: step), trim with { IsRestored = true });

            Assert.Equal(Enumerable.Range(49, 52), ReadAll(feed, ReadEvents.FromOldest));
            Assert.Equal(trim.State.Closed.Select(static chunk => chunk.Digest), StoredDigests(member: step));
        }
    }

    [Fact]
    public void Changed_chunks_replace_their_copies_in_a_bundle_whichever_step_fails_first()
    {
        var changed = Publish(Publish(FeedState.Empty, 40).State, 20, fill: 7);
        var rest = Publish(changed.State, 40);
        for (var step = 1; step <= 5; step++)
        {
            var feed = Open(member: step);
            Store(feed, Publish(FeedState.Empty, 100) with { AllowsBundles = true });
            FailChange(step);

            feed.Tell(rest with { Closed = [.. changed.Closed, .. rest.Closed], AllowsBundles = true });
            do
                feed.Tell(new StoreChunks(Meta(1)));
            while (Replica.FishForMessage(static message => message is ChunksStored) is ChunksStored { Failure: not null });

            Assert.Equal(rest.State.Closed.Select(static chunk => chunk.Digest), StoredDigests(member: step));
            Store(feed = Open(member: step), rest with { Closed = [], IsRestored = true });
            Assert.Equal(Enumerable.Range(1, 100), ReadAll(feed, 0));
        }
    }

    /// <summary>Fails one change. Akka deletes a failed save, which the stores of bundles never apply to a later attempt.</summary>
    private void FailChange(int step)
    {
        StoreCall? failed = null;
        Script.Rule = call =>
        {
            if (call.Operation == StoreOperation.Load)
                return StoreFault.None;
            failed = --step == 0 ? call : failed;
            return step == 0 ? StoreFault.Fails
                : step == -1 && failed?.Operation == StoreOperation.Save ? StoreFault.Loses : StoreFault.None;
        };
    }

    private IEnumerable<ulong> StoredDigests(int member) => Script.RowsOf($"-a{member}{Chunks}")
        .Select(static row => (SnapshotPiece)StorageEnvelope.Read(row.Snapshot))
        .SelectMany(static piece => ChunkBundle.Read(piece) ?? [piece.Bytes])
        .Select(static events => default(FeedChunk).Describing(events.Span).Digest);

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

    private int Saves() => Script.Calls.Count(call => call.Operation == StoreOperation.Save);

    private IActorRef Open(int member = 1) =>
        Sys.ActorOf(ForwardingParent.Props(FeedActor.Props(Settings with { NodeName = $"n{member}" }, Member(member)), Replica.Ref));

    /// <summary>Sends a feed update and waits until it is stored.</summary>
    private void Store(IActorRef feed, FeedUpdated update)
    {
        feed.Tell(update);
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
        var payload = new byte[(OpenChunk.MaxBytes / EventsInChunk) - EventBytes.SizeOf(0)];
        payload.AsSpan().Fill(fill);
        for (var i = 0; i < count; i++)
            state = state.Add(payload, state.Last + 1, 0, closed);
        return new FeedUpdated(state, closed);
    }
}
