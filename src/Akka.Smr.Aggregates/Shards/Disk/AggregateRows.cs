using System.Buffers.Binary;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Extensibility;

namespace Akka.Smr.Aggregates.Shards.Disk;

/// <summary>
/// Stores the aggregates of a shard as rows of the replica's table. Only one small entry per slice is in memory.
/// </summary>
/// <remarks>
/// Replicas write an aggregate at different times, because <see cref="AggregateStore"/> delays the write while the aggregate is active. Two
/// invariants keep them equal nevertheless. The set of keys is exact after every log entry: a new aggregate gets an empty row at once. And
/// a row is written with the index of the entry that changed it, and before the next checkpoint. No replicated result depends on the
/// size of a row, because replicas may serialize a state differently.
/// </remarks>
internal sealed partial class AggregateRows : IEndedImportRows
{
    private readonly ShardTable _table;
    private readonly RowCodec _codec;
    private readonly Dictionary<int, Segment> _segments;
    private uint _nextSegment;

    // The id that was last looked up in vain. It saves a second read when a command creates the aggregate.
    private string? _missing;

    /// <exception cref="UnreadableStateException">Some rows need an upgrade that this code does not declare.</exception>
    public AggregateRows(ShardTable table, RowCodec codec, DiskLayout layout)
    {
        (_table, _codec, _nextSegment, _segments) = (table, codec, layout.NextSegment, SegmentsOf(layout.Segments));
        (_incoming, _staged) = (layout.Incoming, SegmentsOf(layout.Incoming?.Segments ?? []));
        (_upgrades, _upgrading) = (layout.Upgrades, layout.Upgrading);
        foreach (var upgrade in _upgrades.Where(upgrade => upgrade >= _upgrading?.Oldest))
            codec.CodecOf(upgrade);
    }

    /// <summary>The number of aggregates.</summary>
    public long Count => _segments.Values.Sum(static segment => segment.Aggregates);

    /// <summary>The approximate size of the rows that have been written.</summary>
    public long Bytes => _segments.Values.Sum(static segment => Math.Max(0, segment.Bytes));

    /// <summary>The index of the log entry that is being applied.</summary>
    public long Index => _table.Index;

    public DiskLayout Layout => new(
        _nextSegment, InfoOf(_segments), _incoming is null ? null : _incoming with { Segments = InfoOf(_staged) }, _upgrades, _upgrading);

    /// <summary>Returns the row of an aggregate; null if it does not exist.</summary>
    public ReadOnlyMemory<byte>? Find(string id)
    {
        if (id == _missing || !_segments.TryGetValue(Slices.Of(id), out var segment))
            return null;
        var row = _table.Find(segment.Number, RowKind.Aggregate, id);
        if (row is null)
            _missing = id;
        return row;
    }

    /// <inheritdoc cref="RowCodec.Read" />
    public byte[] RecordIn(ReadOnlyMemory<byte> row) => _codec.Read(row.Span, _upgrades);

    /// <summary>Creates the empty row of a new aggregate. The caller must write the record before the next checkpoint.</summary>
    public void Reserve(string id) => Insert(_segments, id, []);

    /// <summary>Adds a new aggregate whose record is of this version.</summary>
    public void Add(string id, ReadOnlySpan<byte> record) => Insert(_segments, id, _codec.Write(record));

    /// <summary>Replaces the row of an existing aggregate, and returns the row's size.</summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="record">The serialized record.</param>
    /// <param name="changedAt">The index of the entry that last changed the aggregate.</param>
    /// <param name="oldBytes">The size of the row that is replaced.</param>
    public int Replace(string id, ReadOnlySpan<byte> record, long changedAt, int oldBytes)
    {
        var (segment, row) = (_segments[Slices.Of(id)], _codec.Write(record));
        _table.Replace(segment.Number, RowKind.Aggregate, id, row, changedAt);
        segment.Bytes += row.Length - oldBytes;
        _notUpgraded.Remove(id);
        return row.Length;
    }

    /// <summary>Deletes the row of an existing aggregate.</summary>
    public void Remove(string id, int oldBytes)
    {
        var segment = _segments[Slices.Of(id)];
        _table.Remove(segment.Number, RowKind.Aggregate, id);
        (segment.Aggregates, segment.Bytes) = (segment.Aggregates - 1, segment.Bytes - oldBytes);
        _notUpgraded.Remove(id);
    }

    /// <summary>Deletes the rows of a slice.</summary>
    public void Drop(int slice)
    {
        if (!_segments.Remove(slice, out var segment))
            return;
        _table.RemoveSegment(segment.Number);
        foreach (var id in _notUpgraded.Keys.Where(id => Slices.Of(id) == slice).ToList())
            _notUpgraded.Remove(id);
    }

    /// <summary>Reads the row of every aggregate lazily, in the same order on every replica.</summary>
    public IEnumerable<ShardRow> All() =>
        _table.Scan(_segments.Values.Select(static segment => segment.Number), []).Where(static row => row.Kind == RowKind.Aggregate);

    public long FindEndedImport(string id) =>
        _segments.TryGetValue(Slices.Of(id), out var segment) && _table.Find(segment.Number, RowKind.EndedImport, id) is { } row
            ? BinaryPrimitives.ReadInt64LittleEndian(row.Span)
            : 0;

    public void AddEndedImport(EndedImport ended) => Insert(_segments, ended);

    private static Dictionary<int, Segment> SegmentsOf(SegmentInfo[] segments) => segments.ToDictionary(
        static info => info.Slice, static info => new Segment(info.Number) { Aggregates = info.Aggregates, Bytes = info.Bytes });

    private static SegmentInfo[] InfoOf(Dictionary<int, Segment> segments) =>
    [
        .. from pair in segments
           orderby pair.Key
           select new SegmentInfo(pair.Key, pair.Value.Number, pair.Value.Aggregates, pair.Value.Bytes),
    ];

    private Segment SegmentFor(Dictionary<int, Segment> segments, int slice) =>
        segments.TryGetValue(slice, out var segment) ? segment : segments[slice] = new Segment(checked(_nextSegment++));

    private void Insert(Dictionary<int, Segment> segments, string id, byte[] row)
    {
        var segment = SegmentFor(segments, Slices.Of(id));
        _table.Insert(segment.Number, RowKind.Aggregate, id, row);
        (segment.Aggregates, segment.Bytes, _missing) = (segment.Aggregates + 1, segment.Bytes + row.Length, null);
    }

    private void Insert(Dictionary<int, Segment> segments, EndedImport ended)
    {
        var row = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(row, ended.Sequence);
        _table.Insert(SegmentFor(segments, Slices.Of(ended.Id)).Number, RowKind.EndedImport, ended.Id, row);
    }

    private sealed class Segment(uint number)
    {
        public uint Number => number;

        public long Aggregates { get; set; }

        public long Bytes { get; set; }
    }
}
