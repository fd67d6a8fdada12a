namespace Akka.Smr.Storage.Tables;

/// <summary>The temporary files of one replica's <see cref="SpilledChanges"/>. No recovery reads them.</summary>
internal sealed class SpillFiles(ITableStorage storage, string prefix, Func<string, ITableFile> open) : IDisposable
{
    private readonly List<SpillFile> _files = [];
    private long _lastNumber;

    /// <summary>Adds changes to their file, and returns the state machine's view of it.</summary>
    public ITableView Write(SpillChanges request)
    {
        if (_files.Find(file => file.Spill == request.Spill) is not { } target)
        {
            var name = $"{prefix}-spill{++_lastNumber}";
            storage.Delete(name);
            _files.Add(target = new SpillFile(request.Spill, request.Generation, name, open(name)));
        }

        target.File.Write(file =>
        {
            foreach (var range in request.Changes.Ranges)
                file.Remove(KeySpace.Rows, range);
            foreach (var row in request.Changes.Rows)
                file.Put(KeySpace.Rows, row.Key, row.Stored);
        });
        return target.View ??= target.File.OpenView();
    }

    /// <summary>Reads all changes of a frozen layer lazily: the removed ranges, and then the rows in key order.</summary>
    public IEnumerable<TableChange> ChangesOf(TableLayer layer)
    {
        var (ranges, rows) = (layer.Ranges, layer.Rows);
        if (layer.Spilled is { } spill)
        {
            var all = new KeyRanges();
            foreach (var range in spill.Ranges.Concat(ranges))
                all.Add(range);
            var earlier = SpilledChanges.RowsIn(_files.Single(file => file.Spill == spill).File, KeyRange.All);
            (ranges, rows) = (all.All, TableLayer.Merged(rows, earlier.Where(row => !layer.IsInRemovedRange(row.Key)), direction: 1));
        }

        return ranges.Select(TableChange.Of).Concat(rows.Select(static row => new TableChange(row)));
    }

    public void Delete(SpilledChanges spill) => DeleteWhere(file => file.Spill == spill);

    /// <summary>Deletes the files of states that were replaced.</summary>
    public void DeleteBefore(int generation) => DeleteWhere(file => file.Generation < generation);

    /// <summary>Closes the files. The replica's next start deletes them.</summary>
    public void Dispose() => _files.ForEach(static file => file.File.Dispose());

    private void DeleteWhere(Predicate<SpillFile> isObsolete)
    {
        foreach (var file in _files.FindAll(isObsolete))
        {
            _files.Remove(file);
            file.File.Dispose();
            storage.Delete(file.Name);
        }
    }

    private sealed record SpillFile(SpilledChanges Spill, int Generation, string Name, ITableFile File)
    {
        public ITableView? View { get; set; }
    }
}
