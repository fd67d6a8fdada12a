using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Segments;

/// <summary>The index of all persistence ids. It exists only in memory, and is rebuilt from the records at each start.</summary>
internal sealed class JournalIndex
{
    private readonly Dictionary<string, StreamIndex> _byId = new(StringComparer.Ordinal);
    private readonly Dictionary<int, StreamIndex> _byNumber = [];
    private int _highestNumber;

    public IReadOnlyCollection<string> Ids => _byId.Keys;

    public IEnumerable<StreamIndex> Streams => _byId.Values;

    /// <summary>The number of times that the journal has lost unknown records.</summary>
    public int Losses { get; private set; }

    /// <summary>True if a persistence id that has not started afresh since the latest loss has events.</summary>
    public bool HasUncertainEvents => _byId.Values.Any(stream => stream.AcceptedLosses < Losses && stream.Highest > stream.Deleted);

    public StreamIndex? Find(string id) => _byId.GetValueOrDefault(id);

    public StreamIndex? Find(int number) => _byNumber.GetValueOrDefault(number);

    /// <summary>True if lost records may have been events of this id. An unknown id may have lost all of them.</summary>
    public bool IsUncertain(StreamIndex? stream) => (stream?.AcceptedLosses ?? 0) < Losses;

    /// <summary>Adds a persistence id with the next stream number. The caller must write its stream record.</summary>
    public StreamIndex Add(string id)
    {
        var stream = new StreamIndex(++_highestNumber) { Id = id };
        _byNumber.Add(stream.Number, stream);
        _byId.Add(id, stream);
        return stream;
    }

    /// <summary>Adds a stored record. Events can precede their stream record, because compaction moves that record too.</summary>
    public void Load(SegmentRecord record, RecordLocation location)
    {
        var path = location.Segment.Path;
        if (record.Kind is not (RecordKind.Event or RecordKind.Stream or RecordKind.StreamAfterLoss))
            throw FileHeader.NewerVersion(path, $"a record of kind {(int)record.Kind}");
        if (!_byNumber.TryGetValue(record.Stream, out var stream))
            _byNumber.Add(record.Stream, stream = new StreamIndex(record.Stream));
        _highestNumber = Math.Max(_highestNumber, record.Stream);
        if (record.Stream < 1 || record.SequenceNr is < 0 or > JournalLimits.MaxSequenceNr
            || (record.Kind != RecordKind.Event && !TryLoadState(stream, record, location)))
            throw Database.CorruptionError(path, $"its record at offset {location.Offset} is invalid");
        if (record.Kind != RecordKind.Event)
            return;
        stream.Add(location);
        if (location.Length == SegmentRecord.PlaceholderBytes)
            location.Segment.AddLost(location, stream);
    }

    /// <summary>Completes the index. Throws <see cref="InvalidDataException"/> if a stream record is missing without a loss.</summary>
    public void FinishLoading(string folder, int losses)
    {
        Losses = losses;
        for (var number = 1; losses == 0 && number <= _byNumber.Count; number++)
        {
            if (Find(number)?.State is null)
                throw Database.CorruptionError($"The journal in {folder}", $"the persistence id with number {number} is missing");
        }

        foreach (var (number, stream) in _byNumber)
        {
            stream.FinishLoading();
            if (stream.State is not null)
                continue;
            _byNumber.Remove(number);
            foreach (var unnamed in stream.From(0))
            {
                unnamed.Release();
                unnamed.Segment.HasUnnamedEvents = true;
            }
        }
    }

    private bool TryLoadState(StreamIndex stream, SegmentRecord record, RecordLocation location)
    {
        if (!record.HasId || record.SequenceNr < stream.Deleted || (stream.State is null && !_byId.TryAdd(stream.Id = record.Id, stream)))
            return false;
        stream.SetState(location);
        stream.AcceptedLosses = record.AcceptedLosses;
        Losses = Math.Max(Losses, stream.AcceptedLosses);
        return true;
    }
}
