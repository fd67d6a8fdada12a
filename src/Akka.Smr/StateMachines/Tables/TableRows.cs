using System.Buffers;
using System.Buffers.Binary;
using Akka.Smr.Model;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.StateMachines.Tables;

/// <summary>
/// The rows of a state machine, with bytes as keys and values. A command writes into its own buffer, which is merged into the overlay if
/// the command succeeds. A read tries the buffer, the overlay, the overlay that is being checkpointed, and the file. Only the state
/// machine's own thread may use this class.
/// </summary>
[ExtensionApi]
internal sealed class TableRows
{
    /// <summary>The maximum length of a key.</summary>
    public const int MaxKeyBytes = KeyRange.MaxKeyBytes;

    /// <summary>The maximum length of a value.</summary>
    public const int MaxValueBytes = 64 << 20;

    private readonly TableLayer _buffer = new();
    private TableLayer _overlay = new();
    private TableLayer _frozen = new();
    private ITableView? _file;
    private Exception? _fault;

    // The last key that the file did not have. Each command may look for the same optional row, and the overlay cannot answer that.
    private byte[] _missing = [];

    /// <summary>The log index that written rows record.</summary>
    public long Index { get; set; }

    /// <summary>The state machine version that written rows record.</summary>
    public int Version { get; set; } = 1;

    /// <summary>True while the code that runs is not run by every replica, such as a query or a constructor.</summary>
    public bool IsReadOnly { get; set; } = true;

    /// <summary>Changes whenever all rows are replaced.</summary>
    public int Generation { get; private set; }

    /// <summary>The size of the changes in memory that no checkpoint has taken yet.</summary>
    public long OverlayBytes => _overlay.Bytes;

    /// <summary>The overlay's changes that are in a temporary file; null for none.</summary>
    public SpilledChanges? Spilled => _overlay.Spilled;

    /// <summary>The same for the overlay that is being checkpointed.</summary>
    public SpilledChanges? FrozenSpill => _frozen.Spilled;

    /// <summary>False if rows record no index, because it would differ between replicas.</summary>
    public bool RecordsIndexes { get; set; } = true;

    /// <summary>Receives every lookup and scan while it is set.</summary>
    public ReadSet? Reads { get; set; }

    /// <summary>Receives the accepted changes; null unless the entry is a validator's.</summary>
    public ChangeDigest? Changes { get; set; }

    /// <summary>Returns the row with a key; null if there is none.</summary>
    public TableRow? Find(byte[] key)
    {
        var row = FindInLayers(key);
        Reads?.Add(new RecordedRead(key, Scan: null, row is { } found ? [found] : []));
        return row;
    }

    /// <summary>Returns true if the current command has changed a key.</summary>
    public bool IsPending(byte[] key) => _buffer.Find(key) is not null;

    /// <summary>Returns the first rows of a range. The row that reaches <paramref name="maxBytes"/> is the last.</summary>
    /// <param name="from">The lowest key.</param>
    /// <param name="toExclusive">The bound above the highest key; null for none.</param>
    /// <param name="limit">The maximum number of rows.</param>
    /// <param name="descending">True to start with the highest key.</param>
    /// <param name="maxBytes">The size of the keys and values at which the scan ends.</param>
    public List<TableRow> Scan(byte[] from, byte[]? toExclusive, int limit, bool descending = false, long maxBytes = long.MaxValue)
    {
        var rows = new List<TableRow>();
        var bytesLeft = maxBytes;
        if (limit <= 0)
            return rows;
        try
        {
            foreach (var row in _buffer.Scan(new KeyRange(from, toExclusive ?? KeyRange.End), descending, InOverlay))
            {
                rows.Add(row);
                if (rows.Count == limit || (bytesLeft -= row.Key.Length + row.Value.Length) <= 0)
                    break;
            }

            Reads?.Add(new RecordedRead(from, (toExclusive, limit, descending, maxBytes), [.. rows]));
            return rows;
        }
        catch (Exception thrown) when (thrown is IOException or InvalidDataException)
        {
            throw Stop(new TableFileException(thrown));
        }

        IEnumerable<TableRow> InOverlay(KeyRange range) => _overlay.Scan(range, descending, InFrozen);

        IEnumerable<TableRow> InFrozen(KeyRange range) => _frozen.Scan(range, descending, InFile);

        IEnumerable<TableRow> InFile(KeyRange range) => _file?.Scan(KeySpace.Rows, range, descending, limit) ?? [];
    }

    /// <summary>Adds or replaces a row. The value is copied, and the key must not be modified afterwards.</summary>
    public void Put(byte[] key, ReadOnlySpan<byte> value)
    {
        ThrowIfReadOnly();
        if (key.Length > MaxKeyBytes)
            throw new ArgumentException($"The key has {key.Length} bytes, and the limit is {MaxKeyBytes}. Use a shorter key.");
        if (value.Length > MaxValueBytes)
            throw new ArgumentException($"The value has {value.Length} bytes, and the limit is {MaxValueBytes}. Split it into rows.");
        _buffer.Apply(TableRow.Create(KeySpace.Rows, key, value, RecordsIndexes ? Index : 0, Version));
    }

    /// <summary>Removes a row if it exists, without reading it.</summary>
    public void Remove(byte[] key)
    {
        ThrowIfReadOnly();
        if (key.Length <= MaxKeyBytes)
            _buffer.Apply(TableRow.Removal(key));
    }

    /// <summary>Removes all rows of a range, without reading them. A null bound is above all keys.</summary>
    public void RemoveRange(byte[] from, byte[]? toExclusive)
    {
        ThrowIfReadOnly();
        _buffer.Remove(new KeyRange(from, toExclusive ?? KeyRange.End));
    }

    /// <summary>
    /// Writes a row past the command's buffer, for a state machine with a write-back cache. It is allowed at any time and is never
    /// discarded. The caller must make the rows equal on all replicas when its snapshot is taken.
    /// </summary>
    /// <param name="key">The key, of at most <see cref="MaxKeyBytes"/>.</param>
    /// <param name="value">The value, whose size the caller must limit.</param>
    /// <param name="index">The index of the entry that changed the row.</param>
    public void PutUnbuffered(byte[] key, ReadOnlySpan<byte> value, long index)
    {
        _overlay.Apply(TableRow.Create(KeySpace.Rows, key, value, index, Version));
        _buffer.OnPutBelow(key);
    }

    /// <summary>Removes a row past the command's buffer; see <see cref="PutUnbuffered"/>.</summary>
    public void RemoveUnbuffered(byte[] key) => _overlay.Apply(TableRow.Removal(key));

    /// <summary>Removes a range past the command's buffer; see <see cref="PutUnbuffered"/>.</summary>
    public void RemoveRangeUnbuffered(byte[] from, byte[] toExclusive) => _overlay.Remove(new KeyRange(from, toExclusive));

    /// <summary>Writes the number of rows and the sum of their hashes. Unless changes were spilled, it reads only changed rows.</summary>
    public void WriteDigest(IBufferWriter<byte> destination)
    {
        var sum = (Spilled ?? FrozenSpill) is null ? SumFromChanges() : SumOfAllRows();
        var bytes = destination.GetSpan(2 * sizeof(long));
        BinaryPrimitives.WriteInt64LittleEndian(bytes, sum.Count);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[sizeof(long)..], sum.Hash);
        destination.Advance(2 * sizeof(long));
    }

    /// <summary>Records a failure that must stop the replica even if a handler catches it, and returns it.</summary>
    public Exception Stop(Exception fault) => _fault ??= fault;

    public void ThrowIfFaulted()
    {
        if (_fault is { } fault)
            throw fault;
    }

    /// <summary>Makes the buffered changes part of the state.</summary>
    public void Accept()
    {
        ThrowIfFaulted();
        if (_buffer.IsEmpty)
            return;
        Changes?.OnAccepted(_buffer, FindAccepted);
        _overlay.Merge(_buffer);
        _buffer.Clear();
    }

    /// <summary>Discards the buffered changes.</summary>
    public void Discard() => _buffer.Clear();

    /// <summary>Adds a row as it was stored, for a state that is loaded into memory.</summary>
    public void Load(TableRow row) => _overlay.Apply(row);

    /// <summary>Starts a new overlay, and returns the changes for a checkpoint. The previous checkpoint must be complete.</summary>
    public TableLayer Freeze()
    {
        (_frozen, _overlay) = (_overlay, new TableLayer());
        return _frozen;
    }

    /// <summary>Empties the overlay's memory, and returns the request to store its changes. The previous one must be complete.</summary>
    public SpillChanges Spill()
    {
        var (changes, spill) = (_overlay, Spilled ?? new SpilledChanges());
        (changes.Spilled, _overlay) = (null, new TableLayer { Spilled = spill });
        spill.Add(changes);
        return new SpillChanges(Generation, spill, changes);
    }

    /// <summary>Drops the frozen changes, which the file now has.</summary>
    public void OnCheckpointWritten(ITableView file) => (_file, _frozen, _missing) = (file, new TableLayer(), []);

    /// <summary>Replaces all rows with those of a file, or with none.</summary>
    public void Reset(ITableView? file)
    {
        Release();
        _buffer.Clear();
        (_file, _overlay, _frozen, _missing) = (file, new TableLayer(), new TableLayer(), []);
        Generation++;
    }

    /// <summary>Ends the file's read transaction, which would otherwise keep its write-ahead log from being reset.</summary>
    public void Release()
    {
        _file?.Release();
        Spilled?.Release();
        FrozenSpill?.Release();
    }

    private RowSum SumFromChanges()
    {
        var changes = new TableLayer();
        changes.Merge(_frozen);
        changes.Merge(_overlay);

        // The result is the same whether or not the file already has the frozen changes.
        var sum = (_file is null ? null : TableSummary.Of(_file))?.Sum ?? default;
        foreach (var row in changes.Ranges.SelectMany(range => _file?.Scan(KeySpace.Rows, range) ?? []))
            sum = sum.Without(row);
        foreach (var row in changes.Rows)
            sum = sum.Without(changes.IsInRemovedRange(row.Key) ? null : _file?.Find(KeySpace.Rows, row.Key)).With(row);
        return sum;
    }

    private RowSum SumOfAllRows() => _overlay
        .Scan(KeyRange.All, descending: false, range => _frozen.Scan(range, false, part => _file?.Scan(KeySpace.Rows, part) ?? []))
        .Aggregate(default(RowSum), static (sum, row) => sum.With(row));

    private TableRow? FindInLayers(byte[] key) => _buffer.Find(key) is not { } row ? FindAccepted(key) : row.IsRemoval ? null : row;

    private TableRow? FindAccepted(byte[] key)
    {
        try
        {
            if ((_overlay.Find(key) ?? _frozen.Find(key)) is { } changed)
                return changed.IsRemoval ? null : changed;
            if (key.Length > 0 && key.AsSpan().SequenceEqual(_missing))
                return null;
            var row = _file?.Find(KeySpace.Rows, key);
            _missing = row is null ? key : _missing;
            return row;
        }
        catch (Exception thrown) when (thrown is IOException or InvalidDataException)
        {
            throw Stop(new TableFileException(thrown));
        }
    }

    private void ThrowIfReadOnly()
    {
        HandlerStep.RequireApply("change a table");
        if (IsReadOnly)
            throw new InvalidOperationException("A table can be changed only by a command handler or an upgrade. Send a command instead.");
    }
}
