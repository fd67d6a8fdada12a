using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Segments;
using Akka.Persistence.Log.Tests.Disks;
using Xunit;

namespace Akka.Persistence.Log.Tests.Segments;

/// <summary>Damages the end of a journal that was not closed. At most the last write may be missing, and never without a warning.</summary>
public sealed class LostTailTests
{
    private static readonly JournalOptions Options = new() { SegmentBytes = 16 << 10 };
    private static readonly string Segment = Stores.SegmentName(1);

    private readonly List<string> _warnings = [];

    [Theory]
    [InlineData(512, 10)]
    [InlineData(4096, 10)]
    [InlineData(4096, 1500)]
    [Hazard(110)]
    public void Lost_sector_with_an_earlier_write_is_refused_wherever_the_journal_ends(int sectorBytes, int eventBytes)
    {
        var disk = new SimulatedDisk();
        using var store = disk.Open(Options);
        var refusals = 0;
        for (var end = 0; end < 10_000;)
        {
            var start = end;
            store.Write("p", eventBytes);
            var files = disk.AfterPowerCut(null).Contents();
            var segment = files.Of(Segment);
            end = EndOf(segment);
            var sector = (end - 1) / sectorBytes * sectorBytes;
            if (sector >= start)
                continue;
            segment.AsSpan(sector, sectorBytes).Clear();
            var damaged = files.With(Segment, segment);
            var before = damaged.Fingerprint();

            Assert.Throws<RefusedException>(() => Open(damaged));

            Assert.Equal(before, damaged.Fingerprint());
            refusals++;
        }

        Assert.InRange(refusals, 3, int.MaxValue);
    }

    [Fact]
    public void Flipped_bit_anywhere_in_the_last_write_is_logged_once_and_the_bytes_are_kept()
    {
        var (files, start, end) = Crashed();
        for (var at = start; at < end; at++)
        {
            var segment = files.Of(Segment);
            segment[at] ^= 0x80;
            var disk = files.With(Segment, segment);
            _warnings.Clear();

            Assert.Equal(1, Open(disk));
            disk = disk.AfterPowerCut(null);
            Assert.Equal(1, Open(disk));

            var copy = Assert.Single(CopiesIn(disk));
            Assert.Equal(segment[start..end], disk.Contents().Of(copy));
            Assert.Contains(copy, Assert.Single(_warnings), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Last_write_that_left_no_bytes_is_logged()
    {
        var (files, start, _) = Crashed();
        var segment = files.Of(Segment);
        segment.AsSpan(start).Clear();

        Assert.Equal(1, Open(files.With(Segment, segment)));

        Assert.Contains($"at offset {start},", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void Discarded_write_of_a_version_without_the_mark_is_logged()
    {
        var (files, _, end) = Crashed();
        var segment = files.Of(Segment);
        segment.AsSpan(FlushMark.At, FlushMark.Bytes).Clear();
        Assert.Equal(2, Open(files.With(Segment, segment)));
        Assert.Empty(_warnings);

        segment[end - 1] ^= 0x80;

        Assert.Equal(1, Open(files.With(Segment, segment)));
        Assert.Single(_warnings);
    }

    [Fact]
    public void Intact_journal_with_old_batches_in_a_reused_segment_causes_no_warning()
    {
        var disk = new SimulatedDisk();
        using var store = disk.Open(Options);
        for (var write = 0; write < 30; write++)
        {
            store.Write("p", 3000);
            store.DeleteTo("p", write);
            store.SweepAll();
            Assert.Equal(write + 1, Open(disk.AfterPowerCut(null)));
        }

        Assert.Empty(_warnings);
    }

    [Fact]
    public void Copy_is_deleted_with_its_segment()
    {
        var (files, _, end) = Crashed();
        var segment = files.Of(Segment);
        segment[end - 1] ^= 0x80;
        var disk = files.With(Segment, segment);
        using (var first = disk.Open(Options))
            first.PrepareForClose();
        Assert.Single(CopiesIn(disk));

        using var store = disk.Open(Options);
        store.Write("p", Options.SegmentBytes);
        store.Write("p", 10);
        store.DeleteTo("p", 2);
        store.SweepAll();

        Assert.Empty(CopiesIn(disk.AfterPowerCut(null)));
    }

    [Fact]
    public void Journal_opens_on_a_disk_without_room_for_the_copy()
    {
        var (files, _, end) = Crashed();
        var segment = files.Of(Segment);
        segment[end - 1] ^= 0x80;
        var disk = files.With(Segment, segment);
        disk.Space = disk.UsedBytes + 60;

        Assert.Equal(1, Open(disk));

        Assert.Contains("cannot be kept", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    /// <summary>Version 1.1.0 checks the whole header against its checksum.</summary>
    [Fact]
    public void Mark_does_not_change_the_checksum_of_the_header()
    {
        var (files, start, _) = Crashed();
        var header = files.Of(Segment)[..SegmentHeader.Bytes];

        Assert.Equal(start, FlushMark.Read(header));
        Assert.NotNull(FileHeader.Read(Segment, header, "AKKALOGS"u8));
    }

    private static int EndOf(byte[] segment) => segment.AsSpan().LastIndexOfAnyExcept((byte)0) + 1;

    private static IEnumerable<string> CopiesIn(SimulatedDisk disk) =>
        disk.Files(disk.Folder).Where(static name => name.EndsWith(".discarded", StringComparison.Ordinal));

    /// <summary>Returns the files after two writes, and the range of the second.</summary>
    private static ((string Name, byte[]? Bytes)[] Files, int Start, int End) Crashed()
    {
        var disk = new SimulatedDisk();
        using var store = disk.Open(Options);
        store.Write("p", 10);
        var start = EndOf(disk.Contents().Of(Segment));
        store.Write("p", 10);
        return (disk.Contents(), start, EndOf(disk.Contents().Of(Segment)));
    }

    private long Open(SimulatedDisk disk)
    {
        using var store = new JournalFolder(disk.Folder, disk).Open(Options, warn: _warnings.Add);
        return store.HighestOf("p");
    }
}
