using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Segments;

/// <summary>The index of all persistence ids. It exists only in memory, and is rebuilt from the records at each start.</summary>
internal sealed class JournalIndex
{
    private readonly Dictionary<string, StreamIndex> _byId = new(StringComparer.Ordinal);
    private readonly Dictionary<int, StreamIndex> _byNumber = [];

    public IReadOnlyCollection<string> Ids => _byId.Keys;

    public StreamIndex this[int number] => _byNumber[number];

    public StreamIndex? Find(string id) => _byId.GetValueOrDefault(id);

    /// <summary>Adds a persistence id with the next stream number. The caller must write its stream record.</summary>
    public StreamIndex Add(string id)
    {
        var stream = new StreamIndex(_byNumber.Count + 1);
        _byNumber.Add(stream.Number, stream);
        _byId.Add(id, stream);
        return stream;
    }

    /// <summary>Adds a stored record. Events can precede their stream record, because compaction moves that record too.</summary>
    public void Load(SegmentRecord record, RecordLocation location)
    {
        var path = location.Segment.Path;
        if (record.Kind is not (RecordKind.Event or RecordKind.Stream))
            throw FileHeader.NewerVersion(path, $"a record of kind {(int)record.Kind}");
        if (!_byNumber.TryGetValue(record.Stream, out var stream))
            _byNumber.Add(record.Stream, stream = new StreamIndex(record.Stream));
        if (record.SequenceNr is < 0 or > JournalLimits.MaxSequenceNr
            || (record.Kind == RecordKind.Stream
                && (record.SequenceNr < stream.Deleted || (stream.State is null && !_byId.TryAdd(record.Id, stream)))))
            throw Database.CorruptionError(path, $"its record at offset {location.Offset} is invalid");
        if (record.Kind == RecordKind.Event)
            stream.Add(location);
        else
            stream.SetState(location);
    }

    /// <summary>Completes the index. Throws <see cref="InvalidDataException"/> if a stream record is missing.</summary>
    public void FinishLoading(string folder)
    {
        for (var number = 1; number <= _byNumber.Count; number++)
        {
            if (_byNumber.GetValueOrDefault(number) is not { State: not null } stream)
                throw Database.CorruptionError($"The journal in {folder}", $"the persistence id with number {number} is missing");
            stream.FinishLoading();
        }
    }
}
