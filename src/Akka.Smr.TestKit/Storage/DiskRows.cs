namespace Akka.Smr.TestKit.Storage;

/// <summary>Rows by key and number, like an indexed table.</summary>
internal sealed class DiskRows
{
    private readonly Dictionary<string, SortedDictionary<long, byte[]>> _rows = new(StringComparer.Ordinal);

    public IReadOnlyCollection<string> Keys => _rows.Keys;

    /// <summary>The rows of a key in the order of their numbers.</summary>
    public IReadOnlyCollection<KeyValuePair<long, byte[]>> Of(string key) =>
        _rows.TryGetValue(key, out var rows) ? rows : (IReadOnlyCollection<KeyValuePair<long, byte[]>>)[];

    /// <summary>Returns the highest number of a key's rows, or zero.</summary>
    public long HighestOf(string key) => Of(key) is { Count: > 0 } rows ? rows.Last().Key : 0;

    public byte[]? Find(string key, long number) => _rows.TryGetValue(key, out var rows) ? rows.GetValueOrDefault(number) : null;

    /// <summary>Sets a row, or removes it.</summary>
    /// <returns>The previous row, or null.</returns>
    public byte[]? Set(string key, long number, byte[]? row)
    {
        var before = Find(key, number);
        if (row is null)
        {
            if (before is not null)
                _rows[key].Remove(number);
            return before;
        }

        if (!_rows.TryGetValue(key, out var rows))
            _rows.Add(key, rows = []);
        rows[number] = row;
        return before;
    }

    /// <summary>
    /// Applies a write completely, or fails and changes nothing. The previous rows are pushed onto <paramref name="undo"/>.
    /// </summary>
    public void Apply(DiskWrite write, Stack<RowChange>? undo = null)
    {
        var changes = write.ChangesTo(this);
        foreach (var change in changes)
        {
            if (change.Kind == RowChangeKind.Insert && Find(change.Key, change.Number) is not null)
                throw new IOException($"Cannot insert row {change.Number} of {change.Key}: the row already exists.");
        }

        foreach (var change in changes)
        {
            var before = Set(change.Key, change.Number, change.Row);
            undo?.Push(change with { Kind = RowChangeKind.Put, Row = before });
        }
    }

    public void Undo(Stack<RowChange> undo)
    {
        while (undo.TryPop(out var change))
            Set(change.Key, change.Number, change.Row);
    }

    /// <summary>Applies only a prefix of a write, with its last row truncated.</summary>
    /// <returns>True if the disk now holds a corrupt row.</returns>
    public bool Tear(DiskWrite write, SeededRandom random)
    {
        var changes = write.ChangesTo(this);
        if (changes.Count == 0)
            return false;
        var whole = random.Next(changes.Count);
        for (var i = 0; i < whole; i++)
            Set(changes[i].Key, changes[i].Number, changes[i].Row);
        if (changes[whole] is not { Row: { } row } torn || StoredRow.HeaderLength(row) == row.Length)
            return false;
        Set(torn.Key, torn.Number, row[..(int)random.Next((long)StoredRow.HeaderLength(row), row.Length)]);
        return true;
    }

    public DiskRows Copy()
    {
        var copy = new DiskRows();
        foreach (var (key, rows) in _rows)
            copy._rows.Add(key, new SortedDictionary<long, byte[]>(rows));
        return copy;
    }

    public void Clear() => _rows.Clear();
}
