using Akka.Persistence.Log.Tests.Disks;
using Xunit;

namespace Akka.Persistence.Log.Tests.Segments;

/// <summary>Checks which work is left to the writing thread.</summary>
public sealed class BackgroundTests
{
    private readonly SimulatedDisk _disk = new();

    [Fact]
    public void Writer_neither_creates_nor_deletes_a_segment_after_the_first()
    {
        var background = new Queue<Action>();
        using var store = _disk.OpenWith(background);
        store.Write("p", 1000);
        for (var i = 2; i <= 100; i++)
        {
            var before = _disk.Segments();
            store.Write("p", 1000);
            store.DeleteTo("p", i / 50 * 50);
            store.SweepAll();
            Assert.Equal(before, _disk.Segments());
            background.RunAll();
        }

        Assert.Single(_disk.Listed());
        Assert.InRange(_disk.Segments().Count, 1, 15);
    }

    [Fact]
    public void Log_that_is_trimmed_regularly_stops_creating_files()
    {
        using var store = _disk.Open();
        var (files, created) = (new HashSet<SimulatedFile>(), 0);
        for (var round = 0; round < 4; round++)
        {
            for (var i = 0; i < 48; i++)
                store.Write("p", 1000);
            created = _disk.Segments().Count(name => files.Add(_disk.FileNamed(name)));
            store.DeleteTo("p", long.MaxValue);
            store.SweepAll();
        }

        Assert.Equal(0, created);
    }

    [Fact]
    public void Compaction_reads_only_live_events()
    {
        using var store = _disk.Open();
        store.Write("idle", 10);
        store.Write("busy", 5000);
        store.Write("busy", 10);
        store.DeleteTo("busy", 1);
        var first = _disk.FileNamed(Stores.SegmentName(1));

        store.SweepAll();

        Assert.Equal([Stores.SegmentName(2)], _disk.Listed());
        Assert.InRange(first.BytesRead, 10, 100);
    }
}
