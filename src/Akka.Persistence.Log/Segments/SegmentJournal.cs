using Akka.Persistence.Log.Events;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// A journal in append-only segment files that all persistence ids share. docs/internals/formats.md specifies the files.
/// <para>A corrupt event fails only the reads that include it. If unknown records are lost, every persistence id is refused until it starts
/// afresh. No file changes before the first one does.</para>
/// </summary>
internal sealed class SegmentJournal : IJournalStore
{
    /// <summary>The maximum size of one write. With the largest segment size, it keeps all offsets below 2^31.</summary>
    public const int MaxWriteBytes = 1 << 30;

    private readonly JournalIndex _index = new();
    private readonly EventReader _events;
    private readonly Action<string>? _warn;
    private readonly bool _hasNewLoss;
    private bool _hasSweptSinceBegin;

    // What was found at the start, until it is made durable.
    private SegmentReader? _loaded;

    private SegmentJournal(SegmentFolder folder, Manifest manifest, string manifestPath, int capacity, Action<string>? warn)
    {
        (Folder, _warn, _loaded, _events) = (folder, warn, new SegmentReader(folder), new EventReader(folder));
        var segments = _loaded.Load(manifest, _index.Load);
        var losses = segments.Select(static segment => segment.Loss).Append(_index.Losses).Max() + (_loaded.WithGaps.Count > 0 ? 1 : 0);
        foreach (var segment in _loaded.WithGaps)
            segment.Loss = losses;
        _hasNewLoss = losses > _index.Losses;
        _index.FinishLoading(folder.Path, losses);
        Files = new SegmentFiles(folder, manifestPath, manifest.Journal, segments, capacity);
        Compactor = new Compactor(folder, _index, Files, _events);
    }

    public SegmentFolder Folder { get; }

    public SegmentFiles Files { get; }

    public Compactor Compactor { get; }

    /// <summary>False if the journal was opened for reading, or has a loss that no persistence id has accepted.</summary>
    public bool IsWritable => _loaded is null;

    /// <summary>One sentence for each file that was found corrupt.</summary>
    public IReadOnlyList<string> Problems => Folder.Faults.Corruptions;

    public IReadOnlyCollection<string> Ids => _index.Ids;

    public bool HasLosses => _index.Losses > 0;

    public bool NeedsSweep => IsWritable && Compactor.HasWork;

    /// <summary>Opens a journal for reading, and changes no file.</summary>
    public static SegmentJournal OpenReadOnly(SegmentFolder folder, Manifest manifest) =>
        new(folder, manifest, folder.Manifest, capacity: 0, warn: null);

    /// <summary>Opens a journal. Throws <see cref="InvalidDataException"/> without any change if its files do not match.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="manifest">The stored manifest, or an empty one for a new journal.</param>
    /// <param name="manifestPath">The file to which the manifest is written from now on.</param>
    /// <param name="capacity">The size of new segments.</param>
    /// <param name="warn">Receives a message if the last write is discarded.</param>
    public static SegmentJournal Open(
        SegmentFolder folder, Manifest manifest, string manifestPath, int capacity, Action<string>? warn = null)
    {
        var journal = new SegmentJournal(folder, manifest, manifestPath, capacity, warn);
        try
        {
            if (!journal._hasNewLoss)
                journal.Recover();
            return journal;
        }
        catch
        {
            journal.Dispose();
            throw;
        }
    }

    public void Begin() => _hasSweptSinceBegin = false;

    public void Commit() => Files.Flush();

    /// <summary>Records the final length in the manifest, so that corruption of even the last write is detected.</summary>
    public void PrepareForClose()
    {
        if (!IsWritable)
            return;
        Compactor.RemoveEmpty();
        Files.Close();
    }

    public void Append(IReadOnlyList<(string Id, StoredEvent Event)> events)
    {
        JournalLimits.CheckAppend(this, events);
        var bytes = 0L;
        for (var i = 0; i < events.Count; i++)
            bytes += SegmentRecord.LengthOf(events[i].Event) + (Contains(events[i].Id) ? 0 : SegmentRecord.LengthOf(events[i].Id));
        if (bytes > MaxWriteBytes)
            throw JournalLimits.Refused(
                $"The events of {events[0].Id} cannot be written: they have {bytes} bytes, and the limit for one write is {MaxWriteBytes}. "
                + "Persist fewer or smaller events at once.");

        Files.ReserveForEvents(bytes);
        StreamIndex? stream = null;
        for (var i = 0; i < events.Count; i++)
        {
            var (id, added) = events[i];
            stream = stream?.Id == id ? stream : _index.Find(id) ?? _index.Add(id);
            if (stream.State is null)
                stream.WriteState(Files, deleted: 0);
            WriteEvent(stream, added);
        }
    }

    public long StartAfresh(string id, StoredEvent? first)
    {
        Recover();
        Files.ReserveForCleanup(hasEvents: false);
        var stream = _index.Find(id) ?? _index.Add(id);
        stream.AcceptedLosses = _index.Losses;
        stream.WriteState(Files, stream.Highest);
        if (first is not null)
            WriteEvent(stream, first with { SequenceNr = stream.Highest + 1 });
        return stream.Highest;
    }

    /// <summary>Adds a new persistence id whose events up to a sequence number are all deleted.</summary>
    public void AddDeleted(string id, long highest)
    {
        Files.ReserveForCleanup(hasEvents: false);
        _index.Add(id).WriteState(Files, highest);
    }

    public long HighestOf(string id) => FindCertain(id)?.Highest ?? 0;

    public bool Contains(string id) => _index.Find(id) is not null;

    public List<StoredEvent> Read(string id, long from, long to, long maxCount)
    {
        var events = new List<StoredEvent>();
        if (FindCertain(id) is not { } stream)
            return events;

        var wanted = stream.From(from);
        var (count, limit) = (0, Math.Min(wanted.Length, Math.Min(maxCount, JournalLimits.MaxReadCount)));
        for (var bytes = 0; count < limit && bytes < JournalLimits.MaxReadBytes && wanted[count].SequenceNr <= to; count++)
            bytes += wanted[count].Length;
        _events.Visit(
            stream, wanted[..count],
            (record, at) => events.Add(record.ReadEvent() ?? throw Refusals.CorruptEvent(at.Segment.Path, id, at.SequenceNr)));
        return events;
    }

    public StoredEvent? ReadLastIntact(string id)
    {
        if (_index.Find(id) is not { } stream)
            return null;
        StoredEvent? found = null;
        for (var rest = stream.From(0); found is null && !rest.IsEmpty; rest = rest[..^1])
            _events.Visit(stream, rest[^1..], (record, _) => found = record.ReadEvent());
        return found;
    }

    public void Delete(string id, long to)
    {
        if (FindCertain(id) is not { } stream || Math.Min(to, stream.Highest) <= stream.Deleted)
            return;
        Files.ReserveForCleanup(hasEvents: false);
        stream.WriteState(Files, Math.Min(to, stream.Highest));
    }

    /// <summary>Takes a step of compaction. The id does not matter, because ids share segments.</summary>
    public bool Sweep(string id)
    {
        // One step for each flush bounds the delay of writers. The caller that took the step calls again.
        if (_hasSweptSinceBegin || !IsWritable)
            return false;
        return _hasSweptSinceBegin = Compactor.Step();
    }

    public void BeginScrub()
    {
        if (!IsWritable)
            throw Refusals.EndUncertain(Folder.Path, "any persistence id");
        Compactor.MarkForScrub();
    }

    public bool ContinueScrub(string id)
    {
        if (!Files.Sealed.Any(static segment => segment.MustBeDeleted))
        {
            Files.DeleteUnlisted();
            Folder.Disk.FlushFolder(Folder.Path);
            return false;
        }

        Begin();
        Sweep(id);
        Commit();
        return true;
    }

    public void Dispose()
    {
        _events.Dispose();
        Files.Dispose();
    }

    private StreamIndex? FindCertain(string id) =>
        _index.Find(id) is var stream && _index.IsUncertain(stream) ? throw Refusals.EndUncertain(Folder.Path, id) : stream;

    private void WriteEvent(StreamIndex stream, StoredEvent added)
    {
        stream.Add(Files.Add(added.SequenceNr, (int)SegmentRecord.LengthOf(added), out var record));
        SegmentRecord.WriteEvent(record, stream.Number, added);
    }

    private void Recover()
    {
        if (_loaded is null)
            return;
        if (_loaded.Discarded?.Keep(Folder) is { } warning)
            _warn?.Invoke(warning);
        try
        {
            Files.Recover(_loaded);

            // The record that accepts a loss must not be refused, or compaction could remove the only other evidence of the loss.
            if (_hasNewLoss)
                Files.ReserveForCleanup(hasEvents: false);
        }
        catch (RefusedException full)
        {
            // A recovery cannot be resumed, so the journal must be opened again.
            throw full.Reason;
        }

        _loaded = null;
    }
}
