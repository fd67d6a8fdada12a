using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Tests.Support;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Faults;

/// <summary>Tests writes that are larger than a frame.</summary>
[Trait("Category", "Slow")]
public sealed class LargeWriteTests
{
    private const int Bytes = 5 << 20;

    /// <summary>The first write of each kind is not interrupted, and measures how many steps of the simulation a write takes.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    [InlineData(500)]
    public void Crash_during_a_large_atomic_write_leaves_all_or_nothing(int count) => JournalWorld.Run(journal =>
    {
        var events = Enumerable.Range(0, count).Select(seed => Random(Bytes / count, seed)).ToArray();
        var live = journal.Follow("n1", queries => queries.EventsByTag("big", Offset.NoOffset())).Elements;
        var stored = Interrupt(journal, actor => actor.Persist([.. events.Select(bytes => new Tagged(bytes, ["big"]))]), recovered =>
        {
            AssertSame(recovered.Events.Length > 0 ? events : [], recovered.Events);
            return recovered.Events.Length > 0;
        });

        journal.Until(() => live.Count >= stored * count);
        AssertSame([.. Enumerable.Repeat(events, stored).SelectMany(all => all)], [.. live.Select(envelope => envelope.Event)]);
    });

    [Fact]
    public void Crash_during_a_large_snapshot_leaves_the_old_or_the_new_one() => JournalWorld.Run(journal =>
    {
        var state = Random(Bytes, 1);
        Interrupt(
            journal,
            actor =>
            {
                journal.Await(actor.SaveSnapshot("old"));
                return actor.SaveSnapshot(state);
            },
            recovered =>
            {
                Assert.True(recovered.Snapshot is "old" || state.AsSpan().SequenceEqual((byte[])recovered.Snapshot!));
                return recovered.Snapshot is not "old";
            });
    });

    [Fact]
    public void Large_write_completes_although_the_leader_is_killed() => JournalWorld.Run(journal =>
    {
        var (actor, leader, bytes) = (journal.Start("p1", "a"), journal.Leader, Random(Bytes, 1));
        var before = journal.Await(journal.Client(leader).Group.Status()).AppliedIndex;
        var write = actor.Persist(bytes);
        journal.Await(journal.Client(leader).Group.WaitForIndexAfter(before + 20));
        Assert.False(write.IsCompleted);
        journal.World[leader].Kill();
        journal.Await(write);
        AssertSame([bytes], journal.Start("p2", "a").Events);
    });

    [Fact]
    public void Abandoned_parts_expire_and_cannot_be_published() => JournalWorld.Run(
        journal =>
        {
            var client = journal.Client("p1");
            var blob = journal.Await(client.Blobs.Stage(ByteString.CopyFrom(Random(100_000, 1))));
            var kept = Random(100_000, 2);
            journal.Await(journal.Start("p1", "kept").Persist(kept));
            journal.World.RunFor(TimeSpan.FromMinutes(9));
            Assert.NotNull(FirstPart());
            journal.World.RunFor(TimeSpan.FromMinutes(3));
            Assert.Null(FirstPart());

            var row = new SnapshotRow { Payload = new Payload { Blob = blob } };
            var failure = Assert.Throws<SmrCommandFailedException>(
                () => journal.Await(client.Execute(new PutSnapshot { PersistenceId = "a", Row = row })));
            Assert.Contains("expired", failure.Message);
            AssertSame([kept], journal.Start("p1", "kept").Events);

            Part? FirstPart() => journal.Await(client.Query<Part?>(new ReadPart { Blob = blob.Id })).Value;
        },
        "akka.smr.groups.journal.raft { heartbeat-interval = 1 s, election-timeout-min = 3 s, election-timeout-max = 4 s }");

    /// <summary>Kills the writer's node at several points of a write. Returns the number of writes that were stored.</summary>
    private static int Interrupt(JournalWorld journal, Func<Incarnation, Task> write, Func<Incarnation, bool> isStored)
    {
        var whole = write(journal.Start("p1", "whole"));
        var start = journal.World.Steps;
        journal.Await(whole);
        var steps = journal.World.Steps - start;
        Assert.True(isStored(journal.Start("p2", "whole")));

        var stored = 1;
        foreach (var percent in new[] { 50, 98 })
        {
            var interrupted = write(journal.Start("p1", $"id{percent}"));
            var end = journal.World.Steps + (steps * percent / 100);
            journal.Until(() => journal.World.Steps >= end || interrupted.IsCompleted);
            journal.Restart("p1");
            journal.World.RunFor(TimeSpan.FromSeconds(1));
            var isFound = isStored(journal.Start("p2", $"id{percent}"));
            Assert.True(percent == 50 ? !isFound : isFound || !interrupted.IsCompleted);
            stored += isFound ? 1 : 0;
        }

        return stored;
    }

    private static byte[] Random(int length, int seed)
    {
        var bytes = new byte[length];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }

    private static void AssertSame(byte[][] expected, object[] actual)
    {
        Assert.Equal(expected.Length, actual.Length);
        Assert.All(actual, (bytes, i) => Assert.True(expected[i].AsSpan().SequenceEqual((byte[])bytes)));
    }
}
