using System.Runtime.InteropServices;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// The locations of the live records of one persistence id: its latest stream record, and the events that are not deleted. The stream
/// record stays live forever, so deleted events never reappear, whichever segments remain.
/// </summary>
/// <param name="number">The number that represents the id in records.</param>
internal sealed class StreamIndex(int number)
{
    // Ascending from _first on, except before FinishLoading. Entries before _first are deleted, and are removed in bulk.
    private readonly List<RecordLocation> _events = [];
    private int _first;
    private bool _isUnordered;

    public int Number => number;

    /// <summary>The persistence id; empty until there is a stream record.</summary>
    public string Id { get; set; } = "";

    /// <summary>The value of <see cref="JournalIndex.Losses"/> when the id last started afresh.</summary>
    public int AcceptedLosses { get; set; }

    /// <summary>The location of the latest stream record; null until there is one.</summary>
    public RecordLocation? State { get; private set; }

    /// <summary>The sequence number up to which events are deleted.</summary>
    public long Deleted => State?.SequenceNr ?? 0;

    /// <summary>The highest sequence number ever written. A deletion never goes beyond it, so it needs no record of its own.</summary>
    public long Highest => Events.IsEmpty ? Deleted : Events[^1].SequenceNr;

    private Span<RecordLocation> Events => CollectionsMarshal.AsSpan(_events)[_first..];

    /// <summary>Returns the events from a sequence number on. The span is valid until the next change.</summary>
    public ReadOnlySpan<RecordLocation> From(long sequenceNr) => Events[IndexOf(sequenceNr)..];

    /// <summary>Adds an event. Only while the journal is loaded may it be out of order, deleted, or a copy of an earlier one.</summary>
    public void Add(RecordLocation added)
    {
        _isUnordered |= !Events.IsEmpty && added.SequenceNr <= Events[^1].SequenceNr;
        _events.Add(added);
        added.Retain();
    }

    /// <summary>Replaces the stream record. Call <see cref="RemoveDeleted"/> or <see cref="FinishLoading"/> afterwards.</summary>
    public void SetState(RecordLocation state)
    {
        State?.Release();
        State = state;
        state.Retain();
    }

    /// <summary>Adds a new stream record to the current batch, and removes the events that it declares as deleted.</summary>
    public void WriteState(SegmentFiles files, long deleted)
    {
        SetState(files.Add(deleted, SegmentRecord.LengthOf(Id, AcceptedLosses), out var record));
        SegmentRecord.WriteStream(record, number, deleted, Id, AcceptedLosses);
        RemoveDeleted();
    }

    /// <summary>Replaces the location of a live event with that of its copy.</summary>
    public void Move(RecordLocation copy)
    {
        ref var entry = ref Events[IndexOf(copy.SequenceNr)];
        entry.Release();
        entry = copy;
        copy.Retain();
    }

    /// <summary>Returns true if the index refers to the record at this location.</summary>
    public bool IsLive(RecordLocation location) => State == location || (From(location.SequenceNr) is [var found, ..] && found == location);

    /// <summary>Removes the events that the stream record declares as deleted.</summary>
    public void RemoveDeleted()
    {
        var count = IndexOf(Deleted + 1);
        foreach (var deleted in Events[..count])
            deleted.Release();
        _first += count;
        if (_first <= _events.Count / 2)
            return;
        _events.RemoveRange(0, _first);
        _first = 0;
        if (_events.Count < _events.Capacity / 4)
            _events.TrimExcess();
    }

    /// <summary>Orders the events, and removes those that are deleted or have a later copy.</summary>
    public void FinishLoading()
    {
        if (_isUnordered)
        {
            var events = Events;
            events.Sort(static (one, other) => one.SequenceNr != other.SequenceNr
                ? one.SequenceNr.CompareTo(other.SequenceNr)
                : one.Segment.Header.Number.CompareTo(other.Segment.Header.Number));
            var kept = 0;
            for (var i = 0; i < events.Length; i++)
            {
                if (i + 1 < events.Length && events[i + 1].SequenceNr == events[i].SequenceNr)
                    events[i].Release();
                else
                    events[kept++] = events[i];
            }

            _events.RemoveRange(kept, _events.Count - kept);
            _isUnordered = false;
        }

        RemoveDeleted();
    }

    /// <summary>Returns the number of events that have a lower sequence number.</summary>
    private int IndexOf(long sequenceNr)
    {
        var events = Events;
        var (low, high) = (0, events.Length);
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            (low, high) = events[middle].SequenceNr < sequenceNr ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
