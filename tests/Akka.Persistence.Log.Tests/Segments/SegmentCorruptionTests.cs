using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Segments;
using Akka.Persistence.Log.Storage;
using Akka.Persistence.Log.Tests.Disks;
using Xunit;

namespace Akka.Persistence.Log.Tests.Segments;

/// <summary>Checks that damaged segments either return exactly what was acknowledged, or fail with an error.</summary>
public sealed class SegmentCorruptionTests
{
    private const int Sector = 512;
    private const string Refused = "refused";

    private static readonly JournalOptions Options = new() { SegmentBytes = 3072 };
    private static readonly string Last = Stores.SegmentName(3);

    private readonly (string Name, byte[]? Bytes)[] _beforeLastWrite;
    private readonly (string Name, byte[]? Bytes)[] _crashed;
    private readonly (string Name, byte[]? Bytes)[] _closed;
    private readonly string _stateBeforeLastWrite;
    private readonly string _state;
    private readonly int _lastWriteStart;
    private readonly int _lastWriteEnd;

    /// <summary>Writes three segments. The last write is atomic, has two ids and spans several sectors.</summary>
    public SegmentCorruptionTests()
    {
        var disk = new SimulatedDisk();
        using var store = disk.Open(Options);
        while (disk.Listed().Count < 3)
            store.Write("p", 300);
        store.DeleteTo("p", 2);
        (_beforeLastWrite, _stateBeforeLastWrite) = (disk.Contents(), store.Describe());
        store.Begin();
        store.Append([("q", Stores.Event("q", 1, 1000)), ("p", Stores.Event("p", 100, 1000))]);
        store.Commit();
        (_crashed, _state) = (disk.Contents(), store.Describe());
        store.PrepareForClose();
        _closed = disk.Contents();

        // The salt can start with a zero, so the batch is located by the manifests.
        var reopened = SimulatedDisk.With(_beforeLastWrite);
        reopened.Open(Options).Dispose();
        _lastWriteStart = Manifest.Read("", reopened.Contents().Of(Stores.Manifest)).Segments[^1].Length;
        _lastWriteEnd = Manifest.Read("", _closed.Of(Stores.Manifest)).Segments[^1].Length;
    }

    [Fact]
    [Hazard(44)]
    [Trait("Category", "Slow")]
    public void Last_write_cut_at_any_byte_is_discarded()
    {
        for (var end = _lastWriteStart; end < _lastWriteEnd; end++)
        {
            var segment = _crashed.Of(Last);
            segment.AsSpan(end).Clear();
            Assert.Equal(_stateBeforeLastWrite, Read(_crashed.With(Last, segment)));
        }

        Assert.Equal(_state, Read(SimulatedDisk.With(_crashed)));
    }

    [Fact]
    public void Last_write_that_extends_the_file_is_discarded_at_any_length()
    {
        var disk = SimulatedDisk.With(_crashed);
        using (var store = disk.Open(Options))
            store.Write("p", 1000);
        var files = disk.Contents();
        Assert.True(files.Of(Last).Length > Options.SegmentBytes);
        for (var length = Options.SegmentBytes; length < files.Of(Last).Length; length++)
            Assert.Equal(_state, Read(files.With(Last, files.Of(Last)[..length])));
    }

    [Fact]
    public void Last_write_is_discarded_unless_all_of_its_sectors_were_stored()
    {
        var (first, count) = (_lastWriteStart / Sector, ((_lastWriteEnd - 1) / Sector) - (_lastWriteStart / Sector) + 1);
        Assert.True(count >= 5);
        for (var stored = 0; stored < (1 << count) - 1; stored++)
        {
            var segment = _beforeLastWrite.Of(Last);
            foreach (var sector in Enumerable.Range(0, count).Where(sector => (stored & (1 << sector)) != 0))
                _crashed.Of(Last).AsSpan((first + sector) * Sector, Sector).CopyTo(segment.AsSpan((first + sector) * Sector));
            var disk = _crashed.With(Last, segment);
            Assert.Equal(_stateBeforeLastWrite, Read(disk));

            // The remains of the discarded write follow this shorter one.
            using var store = disk.Open(Options);
            store.Write("r", 10);
            Assert.Equal(store.Describe(), Read(disk.AfterPowerCut(null)));
        }
    }

    [Fact]
    public void Discarded_write_does_not_reappear_when_a_later_write_supplies_its_missing_sector()
    {
        var (segment, at) = (_crashed.Of(Last), ((_lastWriteStart / Sector) + 2) * Sector);
        segment.AsSpan(at, Sector).Clear();
        var disk = _crashed.With(Last, segment);
        Assert.Equal(_stateBeforeLastWrite, Read(disk));

        var files = disk.AfterPowerCut(null).Contents();
        segment = files.Of(Last);
        _crashed.Of(Last).AsSpan(at, Sector).CopyTo(segment.AsSpan(at));
        Assert.Equal(_stateBeforeLastWrite, Read(files.With(Last, segment)));
    }

    /// <summary>After a crash, corruption of the last write is indistinguishable from a write that was never acknowledged.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Slow")]
    [Hazard(44)]
    public void Flipped_byte_is_harmless_or_refused_unless_it_is_in_the_last_write_before_a_crash(bool isClosed)
    {
        var files = isClosed ? _closed : _crashed;
        foreach (var (name, bytes) in files.Where(static file => file.Name != "events.reserve" && file.Name != Stores.SegmentName(4)))
        {
            for (var at = 0; at < bytes!.Length; at += at < Sector ? 1 : 3)
            {
                var flipped = files.Of(name);
                flipped[at] ^= (byte)(1 << (at % 8));
                string[] expected = Path.GetExtension(name) != ".segment" || at < SegmentHeader.Bytes ? [_state]
                    : name == Last && at >= _lastWriteEnd ? [_state]
                    : name == Last && !isClosed ? [at >= _lastWriteStart ? _stateBeforeLastWrite : Refused]
                    : [_state, Refused];
                Assert.True(expected.Contains(Read(files.With(name, flipped))), $"{name}, byte {at}");
            }
        }
    }

    [Fact]
    public void Flipped_bit_in_the_marker_is_harmless()
    {
        for (var bit = 0; bit < 8 * 108; bit++)
        {
            var marker = _closed.Of(JournalFolder.DatabaseName);
            marker[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Equal(_state, Read(_closed.With(JournalFolder.DatabaseName, marker)));
        }
    }

    [Fact]
    public void Damaged_write_is_refused_even_if_only_the_header_of_a_later_write_was_stored()
    {
        var segment = _crashed.Of(Last);
        segment.AsSpan(_lastWriteStart + Batch.HeaderBytes).Clear();
        segment[_lastWriteStart - 1] ^= 1;
        Assert.Equal(Refused, Read(_crashed.With(Last, segment)));
    }

    [Fact]
    public void Copy_of_the_segment_in_a_payload_is_not_taken_for_a_later_write()
    {
        var disk = SimulatedDisk.With(_beforeLastWrite);
        using (var store = disk.Open(Options))
        {
            store.Append([("q", new StoredEvent(1, 1, "", "", new StoredPayload(4, "", _crashed.Of(Last)[.._lastWriteEnd])))]);
            store.Commit();
        }

        var segment = disk.Contents().Of(Last);
        segment.AsSpan(_lastWriteStart, Batch.HeaderBytes).Clear();
        Assert.Equal(_stateBeforeLastWrite, Read(disk.Contents().With(Last, segment)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Hazard("44a")]
    public void Missing_truncated_or_foreign_segment_is_refused(int number)
    {
        var name = Stores.SegmentName(number);
        Assert.Equal(Refused, Read(_crashed.With(name, null)));
        foreach (var length in new[] { 0, SegmentHeader.Bytes, _lastWriteStart, _lastWriteEnd - 1 })
            Assert.Equal(Refused, Read(_crashed.With(name, _crashed.Of(name)[..length])));
        Assert.Equal(Refused, Read(_crashed.With(name, _crashed.Of(Stores.SegmentName((number % 3) + 1)))));
        Assert.Equal(Refused, Read(_crashed.With(name, new SegmentCorruptionTests()._crashed.Of(name))));
    }

    [Fact]
    public void Old_copy_of_the_last_segment_is_refused_after_an_orderly_stop() =>
        Assert.Equal(Refused, Read(_closed.With(Last, _beforeLastWrite.Of(Last))));

    [Fact]
    public void Old_manifest_is_refused_and_a_missing_one_is_refused_without_its_copy()
    {
        var files = _crashed.With(Stores.Manifest, null).Contents().With("events.manifest-copy", null).Contents();
        Assert.Equal(Refused, Read(SimulatedDisk.With(files)));
        Assert.Equal(Refused, Read(files.With(JournalFolder.DatabaseName, null)));
        Assert.Equal(Refused, Read(SimulatedDisk.With((JournalFolder.DatabaseName, FormatMarker.ToBytes()))));

        var manifest = Manifest.Read("", _crashed.Of(Stores.Manifest));
        var old = manifest with { Segments = [.. manifest.Segments.SkipLast(1)] };
        Assert.Equal(Refused, Read(_crashed.With(Stores.Manifest, old.ToBytes())));
    }

    [Fact]
    public void Missing_marker_is_restored()
    {
        var disk = _closed.With(JournalFolder.DatabaseName, null);
        Assert.Equal(_state, Read(disk));
        Assert.Equal(FormatMarker.ToBytes(), disk.AfterPowerCut(null).Contents().Of(JournalFolder.DatabaseName));
    }

    [Fact]
    public void Corruption_while_the_journal_is_open_fails_only_the_affected_read()
    {
        var disk = SimulatedDisk.With(_closed);
        using var store = disk.Open(Options);
        var visible = disk.Find(disk.PathOf(Stores.SegmentName(1)))!.Visible;
        visible[^1] ^= 1;

        var refused = Assert.Throws<RefusedException>(() => store.Read("p", 1, 100, 100));
        Assert.Contains("of p has a wrong checksum", Assert.IsType<InvalidDataException>(refused.Reason).Message, StringComparison.Ordinal);
        Assert.Single(store.Read("q", 1, 1, 1));
    }

    [Fact]
    public void Copy_that_lags_replaces_a_missing_manifest_and_still_reveals_a_missing_segment()
    {
        var old = Manifest.Read("", _crashed.Of(Stores.Manifest)) with { Segments = [(1, SegmentHeader.Bytes)] };
        var files = _crashed.With(Stores.Manifest, null).Contents();
        Assert.Equal(Refused, Read(files.With(Last, null)));

        files = files.With("events.manifest-copy", old.ToBytes()).Contents();
        Assert.Equal(_state, Read(SimulatedDisk.With(files)));
        Assert.Equal(Refused, Read(files.With(Stores.SegmentName(2), null)));
    }

    private static string Read(SimulatedDisk disk)
    {
        var (before, steps) = (disk.Fingerprint(), disk.Steps);
        try
        {
            return disk.Describe(Options);
        }
        catch (RefusedException refused) when (refused.Reason is InvalidDataException)
        {
            return Refused;
        }
        catch (InvalidDataException failure)
        {
            // Without this mark, a replica would wait for a repair that the journal cannot store.
            Assert.True(failure.Data.Contains("Akka.Persistence.Log.Malformed"), failure.Message);
            Assert.Equal((before, steps), (disk.Fingerprint(), disk.Steps));
            return Refused;
        }
    }
}
