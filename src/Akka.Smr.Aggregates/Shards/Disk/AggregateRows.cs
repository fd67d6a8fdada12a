using System.Buffers.Binary;
using System.Runtime.ExceptionServices;
using System.Text;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Extensibility;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards.Disk;

/// <summary>
/// Stores the aggregates of a shard as rows of the replica's table. Only one small entry per slice is in memory.
/// </summary>
/// <remarks>
/// Replicas write an aggregate at different times, because <see cref="AggregateStore"/> delays the write while the aggregate is active. Two
/// invariants keep them equal nevertheless. The set of keys is exact after every log entry: a new aggregate gets an empty row at once. And
/// a row is written with the index of the entry that changed it, and before the next checkpoint. No replicated result depends on the
/// size of a row, because replicas may serialize a state differently.
/// <para>Rows of earlier versions are rewritten, a bounded number per logged command. Until then a row is upgraded when read.</para>
/// </remarks>
internal sealed class AggregateRows : IEndedImportRows
{
    // The most that the encoding of a page adds to the id and record of one row.
    private const int BytesPerRow = 12;

    // It determines the results of logged commands, so it must never change.
    private const int RowsPerUpgrade = 64;

    private readonly ShardTable _table;
    private readonly RowCodec _codec;
    private readonly Dictionary<int, Segment> _segments;
    private uint _nextSegment;

    // The id that was last looked up in vain. It saves a second read when a command creates the aggregate.
    private string? _missing;

    // The segments of the incoming batch, by slice. They are not in _segments, so no command or query sees them.
    private readonly Dictionary<int, Segment> _staged;
    private IncomingPages? _incoming;

    // The aggregates whose upgrade failed on this replica although the log counts it as done. They block checkpoints, so that corrected
    // code repeats the upgrade after a restart.
    private readonly SortedDictionary<string, Exception> _notUpgraded = new(StringComparer.Ordinal);
    private int[] _upgrades;
    private UpgradeProgress? _upgrading;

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

    /// <summary>True while some rows may be of an earlier version.</summary>
    public bool IsUpgrading => _upgrading is not null;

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

    /// <summary>Reads the rows of a slice's aggregates after a sort key, lazily.</summary>
    public IEnumerable<ShardRow> InSlice(int slice, ReadOnlyMemory<byte> after) => _segments.TryGetValue(slice, out var segment)
        ? _table.ScanSegment(segment.Number, after.Span).Where(static row => row.Kind == RowKind.Aggregate)
        : [];

    public long FindEndedImport(string id) =>
        _segments.TryGetValue(Slices.Of(id), out var segment) && _table.Find(segment.Number, RowKind.EndedImport, id) is { } row
            ? BinaryPrimitives.ReadInt64LittleEndian(row.Span)
            : 0;

    public void AddEndedImport(EndedImport ended) => Insert(_segments, ended);

    /// <summary>Reads the next rows of some slices. Their active aggregates must have been written.</summary>
    /// <param name="slices">The slices.</param>
    /// <param name="after">The position after the previous page; empty for the first.</param>
    /// <param name="maxBytes">The size of the page. It is exceeded only by a page with a single row.</param>
    /// <returns>The rows, and the position after them; null for the last page.</returns>
    public (ShardPart Rows, string? Next) ReadPage(IEnumerable<int> slices, string after, int maxBytes)
    {
        List<(string, ReadOnlyMemory<byte>)> aggregates = [];
        List<EndedImport> ended = [];
        var (rows, bytes, last) = (new ShardPart(aggregates) { EndedImports = ended }, 0L, Convert.FromBase64String(after));
        var segments = slices.Where(_segments.ContainsKey).Select(slice => _segments[slice].Number);
        foreach (var (key, kind, id, row) in _table.Scan(segments, last))
        {
            var record = kind == RowKind.Aggregate ? ShardParts.Upgraded(id, RecordIn(row), _codec.Records) : row;
            bytes += Encoding.UTF8.GetByteCount(id) + record.Length + BytesPerRow;
            if (bytes > maxBytes && aggregates.Count + ended.Count > 0)
                return (rows, Convert.ToBase64String(last));
            if (kind == RowKind.Aggregate)
                aggregates.Add((id, record));
            else
                ended.Add(new EndedImport(id, BinaryPrimitives.ReadInt64LittleEndian(row.Span)));
            last = key;
        }

        return (rows, null);
    }

    /// <summary>Returns the source's position after the staged pages of a batch; empty if it has none.</summary>
    public string StagedUpTo(TransferBatchId batch) => _incoming?.Batch == batch ? _incoming.After : "";

    /// <summary>Stores the next page of a batch invisibly. The pages of any other batch are discarded.</summary>
    public void Stage(TransferBatchId batch, ShardPart rows, string after)
    {
        if (_incoming?.Batch != batch)
            DiscardStaged();
        _incoming = new IncomingPages(batch, after, []);
        foreach (var (id, record) in rows.Aggregates)
            Insert(_staged, id, _codec.Write(record.Span));
        foreach (var ended in rows.EndedImports)
            Insert(_staged, ended);
    }

    /// <summary>Makes the staged rows visible. Their slices have no other rows here.</summary>
    public void AcceptStaged()
    {
        foreach (var (slice, segment) in _staged)
            _segments.Add(slice, segment);
        _staged.Clear();
        (_incoming, _missing) = (null, null);
    }

    /// <summary>Deletes the staged rows.</summary>
    public void DiscardStaged()
    {
        foreach (var segment in _staged.Values)
            _table.RemoveSegment(segment.Number);
        _staged.Clear();
        _incoming = null;
    }

    /// <summary>Records that all rows need the upgrade to this version.</summary>
    public void BeginUpgrade()
    {
        // The source sends the pages again, once it runs this version too.
        DiscardStaged();
        _upgrades = [.. _upgrades, _codec.Version];
        _upgrading = new UpgradeProgress(_upgrading?.Oldest ?? _codec.Version, [], _nextSegment, Index);
    }

    /// <summary>Returns the next step, after trying it. A step in which the user's code throws is never logged.</summary>
    public DiskStatus Describe()
    {
        if (_upgrading is null)
            return new DiskStatus(true, null, null);
        foreach (var (_, kind, id, row) in NextToUpgrade(_upgrading))
        {
            if (kind == RowKind.Aggregate && !row.IsEmpty && TryUpgrade(id, row, out var failure) is null)
                return new DiskStatus(true, null, failure!.Message);
        }

        return new DiskStatus(true, new UpgradeRows(_upgrading.Step), null);
    }

    /// <summary>Rewrites the next rows in this version. Rows that are current already are rewritten too, as only keys are exact.</summary>
    /// <param name="step">The step to run. Any other than the next one is ignored.</param>
    /// <param name="tryMarkActive">Marks an aggregate as changed if it is active, in which case its row is written later.</param>
    public void UpgradeNext(long step, Func<string, bool> tryMarkActive)
    {
        if (_upgrading is not { } progress || progress.Step != step)
            return;
        var (count, last) = (0, progress.After);
        foreach (var (key, kind, id, row) in NextToUpgrade(progress))
        {
            (count, last) = (count + 1, key);
            if (kind == RowKind.Aggregate && !tryMarkActive(id))
                Rewrite(id, row);
        }

        _upgrading = count < RowsPerUpgrade ? null : progress with { After = last, Step = Index };
    }

    /// <summary>Adds an aggregate from memory, whose record may still be of the previous version.</summary>
    public void Import(string id, byte[] record)
    {
        var row = _codec.Write(record);
        Insert(_segments, id, row);
        if (AggregateRecordCodec.MayBeOfPreviousVersion(record))
            Rewrite(id, row);
    }

    /// <summary>Throws if the rows must not become a checkpoint.</summary>
    public void ThrowIfNotUpgraded()
    {
        if (_notUpgraded.Values.FirstOrDefault() is { } failure)
            ExceptionDispatchInfo.Throw(failure);
    }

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

    private IEnumerable<ShardRow> NextToUpgrade(UpgradeProgress progress) => _table
        .Scan(_segments.Values.Select(static segment => segment.Number).Where(number => number < progress.EndSegment), progress.After)
        .Take(RowsPerUpgrade);

    private void Rewrite(string id, ReadOnlyMemory<byte> row)
    {
        if (TryUpgrade(id, row, out var failure) is { } record)
        {
            Replace(id, record, Index, row.Length);
            return;
        }

        _table.Replace(_segments[Slices.Of(id)].Number, RowKind.Aggregate, id, row.Span, Index);
        _notUpgraded[id] = failure!;
    }

    private byte[]? TryUpgrade(string id, ReadOnlyMemory<byte> row, out Exception? failure)
    {
        failure = null;
        try
        {
            return _codec.Records.Upgrade(RecordIn(row));
        }
        catch (Exception thrown) when (!StateMachineApi.IsFaultOutsideLog(thrown))
        {
            failure = ShardParts.UpgradeFailed(id, thrown);
            return null;
        }
    }

    private sealed class Segment(uint number)
    {
        public uint Number => number;

        public long Aggregates { get; set; }

        public long Bytes { get; set; }
    }
}
