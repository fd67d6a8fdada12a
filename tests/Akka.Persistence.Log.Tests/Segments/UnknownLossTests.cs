using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Tests.Disks;
using Xunit;

namespace Akka.Persistence.Log.Tests.Segments;

/// <summary>Corrupts a batch that no summary covers, so that any persistence id may have lost events.</summary>
[Hazard(44)]
public sealed class UnknownLossTests
{
    private static readonly string First = Stores.SegmentName(1);

    private readonly (string Name, byte[]? Bytes)[] _intact;
    private readonly SimulatedDisk _disk;

    public UnknownLossTests()
    {
        var disk = new SimulatedDisk();
        using var store = disk.Open();
        foreach (var id in new[] { "replica", "actor", "victim", "replica" })
            store.Write(id, 10);
        _intact = disk.Contents();
        _disk = Corrupt(disk, "victim"u8);
    }

    [Fact]
    public void Every_id_is_refused_and_no_file_changes()
    {
        var steps = _disk.Steps;
        using var store = _disk.Open();
        foreach (var id in new[] { "replica", "actor", "victim", "new" })
            AssertUncertain(store, id);
        Assert.Equal(2, store.ReadLastIntact("replica")!.SequenceNr);
        store.SweepAll();
        store.Verify();
        store.PrepareForClose();

        Assert.Equal(steps, _disk.Steps);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Starting_afresh_is_atomic_at_any_step_and_leaves_other_ids_refused(bool isMissing)
    {
        var damaged = isMissing ? _intact.With(First, null) : _disk;
        for (var (step, isDead) = (1, true); isDead; step++)
        {
            var (disk, isAcknowledged) = (damaged.AfterPowerCut(null, step), false);
            _ = Record.Exception(() =>
            {
                using var first = disk.Open();
                StartAfresh(first, "replica");
                isAcknowledged = true;
                first.Erase("replica");
            });
            isDead = disk.IsDead;

            using var store = disk.AfterPowerCutWithNewNames(new Random(step)).Open();
            store.SweepAll();
            AssertUncertain(store, "actor");
            AssertUncertain(store, "victim");
            Assert.True(isDead || (isAcknowledged && !disk.Segments().Contains(First)));
            if (isAcknowledged || Record.Exception(() => store.HighestOf("replica")) is null)
                Assert.Equal("writer of fresh", Assert.Single(store.Read("replica", 1, 10, 10)).Writer);
        }
    }

    [Fact]
    public void Corrupt_file_is_kept_until_every_id_with_events_has_started_afresh()
    {
        using var store = _disk.Open();
        StartAfresh(store, "replica");
        store.SweepAll();
        Assert.Contains(First, _disk.Segments());

        StartAfresh(store, "actor");
        store.SweepAll();

        Assert.DoesNotContain(First, _disk.Segments());
    }

    [Fact]
    public void Second_loss_makes_an_id_that_has_started_afresh_uncertain_again()
    {
        using (var first = _disk.Open())
        {
            StartAfresh(first, "replica");
            first.Write("replica", 10);
            first.Write("replica", 10);
        }

        using var store = Corrupt(_disk, "writer of replica"u8).Open();
        AssertUncertain(store, "replica");
    }

    [Fact]
    public void File_that_is_restored_too_late_adds_no_events_to_an_id_that_has_started_afresh()
    {
        var disk = _intact.With(First, null);
        using (var first = disk.Open())
            StartAfresh(first, "new");

        using var store = disk.Contents().With(First, _intact.Of(First)).Open();
        Assert.Equal("writer of fresh", Assert.Single(store.Read("new", 1, 10, 10)).Writer);
    }

    [Fact]
    public void Events_whose_id_is_lost_belong_to_no_other_id_and_are_kept_until_an_erasure()
    {
        var disk = Corrupt(SimulatedDisk.With(_intact), "replica"u8);
        using (var first = disk.Open())
        {
            foreach (var id in new[] { "replica", "actor", "victim" })
                StartAfresh(first, id);
        }

        using var store = disk.Open();
        store.SweepAll();
        Assert.Equal(1, store.HighestOf("replica"));
        Assert.Contains(First, disk.Segments());

        store.Erase("replica");
        Assert.DoesNotContain(First, disk.Segments());
        Assert.Equal(store.Describe(), disk.AfterPowerCut(null).Describe());
    }

    private static SimulatedDisk Corrupt(SimulatedDisk disk, ReadOnlySpan<byte> text)
    {
        var bytes = disk.Contents().Of(disk.Listed()[^1]);
        bytes[bytes.AsSpan().IndexOf(text)] ^= 1;
        return disk.Contents().With(disk.Listed()[^1], bytes);
    }

    private static void StartAfresh(IJournalStore store, string id)
    {
        store.StartAfresh(id, Stores.Event("fresh", 0, 10));
        store.Commit();
    }

    private static void AssertUncertain(IJournalStore store, string id) => Assert.All<Action>(
        [
            () => store.HighestOf(id),
            () => store.Read(id, 1, 1, 1),
            () => store.Delete(id, 1),
            () => store.Append([(id, Stores.Event(id, 100, 1))]),
        ],
        static request => Assert.True(Assert.Throws<RefusedException>(request).Reason.Data.Contains(Refusals.EndUncertainKey)));
}
