namespace Akka.Smr.Storage.Tables;

/// <summary>
/// The earlier changes of a <see cref="TableLayer"/> that has outgrown the memory while no checkpoint could be written. The rows are in one
/// of the <see cref="SpillFiles"/>, and apply after the removed ranges. Only the state machine changes this object.
/// </summary>
internal sealed class SpilledChanges
{
    private readonly TableLayer _removed = new();

    // Reads have the same result whether or not the file already has these changes.
    private TableLayer? _unwritten;
    private ITableView? _file;

    public bool IsWriting => _unwritten is not null;

    public IReadOnlyList<KeyRange> Ranges => _removed.Ranges;

    /// <summary>Returns the rows and removals in a spill file. Each is the value of a row, because a file has no empty values.</summary>
    public static IEnumerable<TableRow> RowsIn(ITableReader file, KeyRange range, bool descending = false) =>
        file.Scan(KeySpace.Rows, range, descending, expected: 1).Select(Unwrap);

    /// <summary>Adds later changes, which stay in memory until <see cref="OnWritten"/>.</summary>
    public void Add(TableLayer changes)
    {
        _unwritten = changes;
        foreach (var range in changes.Ranges)
            _removed.Remove(range);
    }

    public void OnWritten(ITableView file)
    {
        Release();
        (_file, _unwritten) = (file, null);
    }

    /// <inheritdoc cref="TableLayer.Find" />
    public TableRow? Find(byte[] key) =>
        _unwritten?.Find(key) ?? (_file?.Find(KeySpace.Rows, key) is { } row ? Unwrap(row) : _removed.Find(key));

    /// <summary>Like <see cref="TableLayer.Scan"/>, but may return removals too, so that the layer learns its empty spans.</summary>
    public IEnumerable<TableRow> Scan(KeyRange range, bool descending, Func<KeyRange, IEnumerable<TableRow>> below)
    {
        return _unwritten?.Scan(range, descending, InFile) ?? InFile(range);

        IEnumerable<TableRow> InFile(KeyRange part) => TableLayer.Merged(
            _file is null ? [] : RowsIn(_file, part, descending), _removed.Scan(part, descending, below), descending ? -1 : 1);
    }

    public void Release() => _file?.Release();

    private static TableRow Unwrap(TableRow row) => row with { Stored = row.Value.ToArray() };
}
