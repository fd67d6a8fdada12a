using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Tests.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests restoring a state machine from a snapshot.</summary>
[Hazard(38)]
[Trait("Category", "Slow")]
public sealed class SnapshotRestorerTests : MachineTest
{
    private readonly Spy _spy = new();

    [Fact]
    public void Restored_replica_behaves_like_one_that_applied_the_whole_log()
    {
        var first = StartLedger(_spy);
        Run(first, 40);
        first.Apply(Script.OpenSession(), Script.InSession("s", 1, new Add("s", 5)), Script.InSession("s", 2, new Break("s")));
        var at = Script.All[^1].Id;
        var pieces = first.Capture(at);
        Assert.True(pieces.Count > 10);
        Assert.All(pieces.SkipLast(1), piece => Assert.Equal(Settings.SnapshotChunkBytes, piece.Length));

        var second = StartLedger(_spy);
        second.Restore(at, pieces);
        Assert.Equal(first.Digest(), second.Digest());
        Assert.NotNull(second.Digest().State);

        // Sessions were restored too, so earlier commands are not run again.
        Entry[] more =
        [
            Script.InSession("s", 1, new Add("s", 5)), Script.InSession("s", 2, new Break("s")), Script.InSession("s", 3, new Add("s", 5))
        ];
        var here = first.Apply(more);
        var there = second.Apply(more);
        Assert.Equal(here.Select(outcome => (outcome.Kind, outcome.At)), there.Select(outcome => (outcome.Kind, outcome.At)));
        Assert.Equal(new Sum(10), Decode(there[2]));
        Assert.Equal(first.Digest(), second.Digest());
    }

    [Fact]
    public void Entries_that_arrive_during_a_restore_are_applied_afterwards_in_order()
    {
        var first = StartLedger(_spy);
        Run(first, 20);
        var at = Script.All[^1].Id;
        var pieces = first.Capture(at);
        var second = StartLedger(_spy);
        second.Tell(new RestoreSnapshot(MetaOf(at, pieces.Sum(piece => piece.Length)), second.Self));
        second.Serve(at, pieces, between: _ => second.Tell(new ApplyEntries(new[] { Script.Command(new Add("a", 1)) }, WantReplies: true)));
        Assert.Equal(at.Index, second.Probe.ExpectMsg<EntriesApplied>().UpTo);
        for (var i = 1; i <= pieces.Count; i++)
            Assert.Equal(new Sum(i), Decode(second.Probe.ExpectMsg<EntriesApplied>().Outcomes.Span[0]));
    }

    [Fact]
    public void New_restore_supersedes_the_one_in_progress()
    {
        var first = StartLedger(_spy);
        Run(first, 10);
        var older = Script.All[^1].Id;
        var olderPieces = first.Capture(older);
        Run(first, 10);
        var newer = Script.All[^1].Id;
        var newerPieces = first.Capture(newer);

        var second = StartLedger(_spy);
        second.Tell(new RestoreSnapshot(MetaOf(older, olderPieces.Sum(piece => piece.Length)), second.Self));
        second.Probe.ExpectMsg<ReadSnapshot>();
        second.Tell(new SnapshotRead(older, 0, olderPieces[0], false));
        second.Probe.ExpectMsg<ReadSnapshot>();
        second.Tell(new ApplyEntries(new[] { Script.All[(int)older.Index.Value] }, WantReplies: true));
        second.Tell(new RestoreSnapshot(MetaOf(newer, newerPieces.Sum(piece => piece.Length)), second.Self));
        second.Tell(new SnapshotRead(older, 1, olderPieces[1], false));
        second.Serve(newer, newerPieces);
        Assert.Equal(newer.Index, second.Probe.ExpectMsg<EntriesApplied>().UpTo);
        Assert.Equal(first.Digest(), second.Digest());
    }

    [Fact]
    public void Empty_bootstrap_snapshot_restores_the_initial_state()
    {
        var replica = StartLedger(_spy);
        Run(replica, 3);
        replica.Tell(new RestoreSnapshot(MetaOf(EntryId.Zero), replica.Self));
        Assert.Equal(0, replica.Probe.ExpectMsg<EntriesApplied>().UpTo.Value);
        Assert.Equal(new Sum(0), replica.Value(new Get("key-00")));
        Assert.Equal(0, replica.Digest().AppliedIndex);
    }

    [Fact]
    [Hazard(39)]
    public void Corruption_anywhere_in_a_snapshot_stops_the_state_machine()
    {
        var first = StartLedger(_spy);
        Run(first, 3);
        first.Apply(Script.InSession("s", 1, new Add("s", 5)));
        var at = Script.All[^1].Id;
        var bytes = first.Capture(at).SelectMany(piece => piece).ToArray();
        for (var length = 0; length < bytes.Length; length += 7)
            ExpectRefused(at, bytes[..length]);
        ExpectRefused(at, [.. bytes, 0]);
        ExpectRefused(at, [0xFF, 0xFF, 0xFF, 0xFF]);
        ExpectRefused(at, [0xFF, 0xFF, 0xFF, 0x7F, 1, 2, 3]);
        ExpectRefused(new EntryId(at.Index, new Term(9)), bytes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Hazard(39)]
    public void Unreadable_snapshot_stops_the_state_machine_and_distinguishes_corruption(bool isDamage)
    {
        var replica = StartLedger(_spy);
        var at = new EntryId(new LogIndex(7), new Term(2));
        replica.Tell(new RestoreSnapshot(MetaOf(at, 100), replica.Self));
        replica.Probe.ExpectMsg<ReadSnapshot>();
        replica.Tell(new SnapshotUnreadable(at, new SnapshotReadFailure("piece 3 is missing", isDamage)));
        var cause = replica.ExpectFailed().Cause;
        Assert.Contains("piece 3 is missing", cause.Message, StringComparison.Ordinal);
        Assert.Equal(isDamage, cause is CorruptSnapshotException);
    }

    private void ExpectRefused(EntryId at, byte[] bytes)
    {
        var replica = StartLedger(_spy);
        var length = Math.Max(bytes.Length, 1);
        replica.Tell(new RestoreSnapshot(MetaOf(at, length), replica.Self));
        replica.Probe.ExpectMsg<ReadSnapshot>();
        replica.Tell(new SnapshotRead(at, 0, bytes, IsLast: true));
        Assert.IsType<InvalidDataException>(replica.ExpectFailed().Cause);
    }
}
