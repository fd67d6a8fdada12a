using System.Text;
using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Segments;
using Akka.Persistence.Log.Tests.Disks;
using Xunit;

namespace Akka.Persistence.Log.Tests.Segments;

/// <summary>Corrupts a journal in which a hundred persistence ids have a deleted event and two live ones each.</summary>
[Hazard(44)]
public sealed class LocalCorruptionTests : IDisposable
{
    private static readonly string[] Ids = [.. Enumerable.Range(0, 100).Select(static number => $"g{number}")];

    private SimulatedDisk _disk = new();
    private IJournalStore _store;

    public LocalCorruptionTests()
    {
        _store = _disk.Open();
        for (var number = 1; number <= 3; number++)
        {
            foreach (var batch in Ids.Chunk(10))
            {
                _store.Append([.. batch.Select(id => (id, new StoredEvent(number, 1, "", "", new(4, "", Payload(id, number)))))]);
                foreach (var id in number == 2 ? batch : [])
                    _store.Delete(id, 1);
                _store.Commit();
            }
        }
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Corrupt_deleted_event_stops_no_id_and_a_corrupt_live_event_stops_only_its_own()
    {
        var file = Corrupt("g7", 1);
        Restart();
        Assert.Empty(Unreadable());
        Assert.DoesNotContain(file, _disk.Segments());

        Corrupt("g7", 2);
        Restart();
        Assert.Equal([("g7", 2)], Unreadable());
        Assert.Throws<RefusedException>(() => _store.Read("g7", 1, 3, 3));
    }

    [Fact]
    public void Corrupt_file_is_kept_until_its_corrupt_event_is_deleted()
    {
        var file = Corrupt("g7", 2);
        var bytes = _disk.FileNamed(file).Flushed;
        Restart();
        Restart();
        Assert.Equal(bytes, _disk.Contents().Of(file));
        Assert.Equal([("g7", 2)], Unreadable());

        _store.DeleteTo("g7", 2);
        _store.SweepAll();

        Assert.DoesNotContain(file, _disk.Segments());
        Restart();
        Assert.Empty(((SegmentJournal)_store).Problems);
    }

    [Theory]
    [InlineData("missing")]
    [InlineData("truncated")]
    [InlineData("zeroed")]
    public void Damage_to_any_file_of_a_closed_journal_loses_only_the_events_in_the_damaged_bytes(string damage)
    {
        _store.PrepareForClose();
        var files = _disk.Contents();
        foreach (var (name, bytes) in files)
        {
            _disk = files.With(name, damage switch
            {
                "missing" => null,
                "truncated" => bytes![..(bytes!.Length / 8)],
                _ => [.. new byte[512], .. bytes!.Skip(512)],
            });
            var left = _disk.Contents();
            var gone = Ids.SelectMany(static id => new[] { (id, 2), (id, 3) }).Where(each => !Has(left, each.id, each.Item2)).ToList();
            Restart();
            Restart();

            // One more event may have lost its start, but not its payload.
            var unreadable = Unreadable();
            Assert.Empty(gone.Except(unreadable));
            Assert.InRange(unreadable.Count - gone.Count, 0, damage == "zeroed" ? 1 : 0);
            Assert.All(Ids, id => Assert.Equal(3, _store.HighestOf(id)));
            _store.Write("new", 10);
        }
    }

    [Fact]
    [Hazard(108)]
    public void Erasure_reaches_a_corrupt_file_and_its_corrupt_event_stays_an_error()
    {
        var file = Corrupt("g7", 2);
        Restart();
        foreach (var id in new[] { "g8", "g6" })
        {
            _store.DeleteTo(id, 3);
            _store.Erase(id);
            Assert.False(Has(_disk.Contents(), id, 2));
            Restart();
        }

        Assert.DoesNotContain(file, _disk.Segments());
        Assert.Equal("g7", Assert.Single(_store.Verify().SelectMany(static step => step.Findings)).Id);
        Assert.Throws<RefusedException>(() => _store.Read("g7", 2, 2, 1));
    }

    [Theory]
    [InlineData("g7", 2)]
    [InlineData("g99", 3)]
    public void Verification_finds_corruption_behind_the_cache_and_it_stays_local_after_a_crash(string id, int number)
    {
        Assert.Empty(_store.Verify().SelectMany(static step => step.Findings));
        _store.Write("later", 1);
        Corrupt(id, number);
        Assert.Empty(Unreadable());

        var steps = _store.Verify(maxBytes: 1);
        _store.SweepAll();

        Assert.All(steps, static step => Assert.InRange(step.Bytes, 0, 4096));
        Assert.Equal([("", 0L), (id, number)], steps.SelectMany(static step => step.Findings).Select(static each => (each.Id, each.From)));
        Restart();
        Assert.Equal([(id, number)], Unreadable());
    }

    [Theory]
    [InlineData("events.manifest")]
    [InlineData("events.db")]
    [InlineData("events-0000000002.summary")]
    public void Verification_rewrites_a_corrupt_file_without_events(string name)
    {
        _disk.FileNamed(name).Flush();
        _disk.FileNamed(name).Flushed[40] ^= 1;

        Assert.Equal(_disk.PathOf(name), Assert.Single(_store.Verify().SelectMany(static step => step.Findings)).File);
        Assert.Empty(_store.Verify().SelectMany(static step => step.Findings));
    }

    [Fact]
    public void Events_in_a_segment_that_was_unreadable_for_a_while_are_not_lost()
    {
        _store.Dispose();
        var file = _disk.FileNamed(_disk.Listed()[^2]);
        file.IsUnreadable = true;
        _store = _disk.Open();
        _store.SweepAll();
        Assert.NotEmpty(Unreadable());

        file.IsUnreadable = false;

        Assert.Empty(Unreadable());
    }

    [Fact]
    public void Power_cut_at_any_step_after_corruption_neither_spreads_nor_hides_it()
    {
        _store.PrepareForClose();
        Corrupt("g99", 3);
        Settle();
        var damaged = _disk;
        for (var (step, isDead) = (1, true); isDead; step++)
        {
            var disk = damaged.AfterPowerCut(null, step);
            _ = Record.Exception(() =>
            {
                using var store = disk.Open();
                store.SweepAll();
            });
            (isDead, _disk) = (disk.IsDead, disk.AfterPowerCutWithNewNames(new Random(step)));
            Restart();
            Assert.Equal([("g99", 3)], Unreadable());
        }
    }

    private static byte[] Payload(string id, int number) => Encoding.ASCII.GetBytes($"<event {number} of {id}>");

    private static bool Has((string Name, byte[]? Bytes)[] files, string id, int number) =>
        files.Any(file => file.Bytes.AsSpan().IndexOf(Payload(id, number)) >= 0);

    /// <summary>Flips a bit of an event on the medium, but not in the cache. Returns the name of its file.</summary>
    private string Corrupt(string id, int number)
    {
        var name = _disk.Listed().Last(name => _disk.FileNamed(name).Flushed.AsSpan().IndexOf(Payload(id, number)) >= 0);
        var bytes = _disk.FileNamed(name).Flushed;
        bytes[bytes.AsSpan().IndexOf(Payload(id, number))] ^= 1;
        return name;
    }

    /// <summary>Writes the unflushed files back, as the operating system does within seconds.</summary>
    private void Settle()
    {
        foreach (var name in _disk.Files(_disk.Folder))
            _disk.FileNamed(name).Flush();
        _disk.FlushFolder(_disk.Folder);
    }

    private void Restart()
    {
        _store.Dispose();
        Settle();
        _disk = _disk.AfterPowerCut(null);
        _store = _disk.Open();
        _store.SweepAll();
    }

    private List<(string, int)> Unreadable()
    {
        var unreadable = new List<(string, int)>();
        foreach (var (id, number) in Ids.SelectMany(static id => new[] { (id, 2), (id, 3) }))
        {
            try
            {
                Assert.Equal(Payload(id, number), _store.Read(id, number == 2 ? 1 : 3, number, 3).Single().Payload.Bytes);
            }
            catch (RefusedException refused)
            {
                Assert.Equal((long)number, refused.Reason.Data[Refusals.CorruptEventKey]);
                unreadable.Add((id, number));
            }
        }

        return unreadable;
    }
}
