using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Tests.Disks;
using Xunit;

namespace Akka.Persistence.Log.Tests.Segments;

/// <summary>Fills the disk to its last byte with segments that all have live events, so that only compaction can free space.</summary>
[Hazard(44)]
public sealed class FullDiskTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Deletion_and_compaction_get_through_and_writes_resume(bool restarts)
    {
        for (var space = 40_000; space < 46_000; space += 250)
        {
            var disk = new SimulatedDisk { Space = space };
            using var first = disk.Open();
            Fill(disk, first);
            if (restarts)
                first.Dispose();
            using var store = restarts ? disk.Open() : first;
            var idle = store.HighestOf("idle");

            store.DeleteTo("busy", long.MaxValue);
            store.SweepAll();
            for (var i = 0; i < 10; i++)
                store.Write("busy", 1000);

            Assert.Equal(idle, store.Read("idle", 1, idle, idle).Count);
            Assert.Equal(store.Describe(), disk.AfterPowerCut(null).Describe());
        }
    }

    [Fact]
    public void Refused_write_has_no_effect_and_succeeds_once_other_files_are_deleted()
    {
        var disk = new SimulatedDisk { Space = 30_000 };
        using var store = disk.Open();
        Fill(disk, store);
        var state = store.Describe();
        Assert.Throws<RefusedException>(() => store.Write("new", 5000));
        Assert.Equal(state, store.Describe());

        disk.Space += 15_000;
        store.Write("new", 5000);

        Assert.Equal(store.Describe(), disk.AfterPowerCut(null).Describe());
    }

    private static void Fill(SimulatedDisk disk, IJournalStore store)
    {
        var refused = Assert.Throws<RefusedException>(() =>
        {
            for (var i = 0; i < 100; i++)
            {
                store.Write("idle", 100);
                store.Write("busy", 1000);
            }
        });
        Assert.True(Assert.IsType<IOException>(refused.Reason).Data.Contains(Refusals.DiskFullKey));
        disk.Space = disk.UsedBytes;
    }
}
