namespace Akka.Smr.Storage.Tables;

/// <summary>
/// A copy of another file's checkpoint, which grows page by page in a side file and survives a restart. A full copy replaces the replica's
/// file when it is complete. Any other copy holds only the changes since <see cref="Base"/>, and is merged into that file.
/// </summary>
internal sealed class TableCopy : IDisposable
{
    // The version of a stored row that stands for a removal.
    private const int RemovedVersion = -1;

    private static readonly byte[] ProgressKey = [1];

    private readonly ITableFile _file;
    private RowSum _sum;

    /// <summary>Continues the copy in a file. If the file is empty, starts one that builds on a checkpoint, or on none.</summary>
    public TableCopy(ITableFile file, TableSummary? basis)
    {
        _file = file;
        try
        {
            Summary = TableSummary.Of(file);
            (Base, _sum, Position) = file.Find(KeySpace.Meta, ProgressKey) is { } progress
                ? TableBytes.Decode(progress.Value, static from =>
                    (from.ReadInt64(), new RowSum(from.ReadInt64(), from.ReadUInt64()), CopyPosition.Read(from).ForAnotherSource()))
                : (basis?.Index ?? -1, default, basis is null ? CopyPosition.Start : new CopyPosition(basis.Index, basis.Index, null));
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>The index of the checkpoint on which the changes build; -1 for a full copy.</summary>
    public long Base { get; }

    public bool IsFull => Base < 0;

    public CopyPosition Position { get; private set; }

    /// <summary>The checkpoint that the copy equals; null while it is incomplete.</summary>
    public TableSummary? Summary { get; private set; }

    public byte[] Root => Checkpoints.RootOf(_file);

    /// <summary>The changes to merge: the removed ranges, and then the rows.</summary>
    public IEnumerable<TableChange> Changes => _file.Scan(KeySpace.Ranges, KeyRange.All)
        .Select(static range => TableChange.Of(new KeyRange(range.Key, range.Value.ToArray())))
        .Concat(_file.Scan(KeySpace.Rows, KeyRange.All)
            .Select(static row => new TableChange(row.Version == RemovedVersion ? TableRow.Removal(row.Key) : row)));

    /// <summary>Stores a page. After an <see cref="InvalidDataException"/>, the copy must be discarded.</summary>
    public void Apply(TablePage page)
    {
        var (sum, summary) = (_sum, page.Summary is { } source ? source with { ListedAfter = source.Index } : null);
        _file.Write(file =>
        {
            var rows = new RowWriter(file, sum);
            foreach (var change in page.Changes)
            {
                if (IsFull)
                    rows.Apply(change);
                else
                    Record(file, change);
            }

            sum = rows.Finish();
            file.Put(KeySpace.Meta, ProgressKey, TableBytes.Encode(to =>
            {
                to.Write(Base);
                to.Write(sum.Count);
                to.Write(sum.Hash);
                page.Next.Write(to);
            }));
            if (summary is null)
                TableSummary.RemoveFrom(file);
            else if (!IsFull || sum == summary.Sum)
                Checkpoints.Seal(file, summary, page.Root);
            else
                throw new InvalidDataException("The copied rows do not match the sum that their checkpoint has recorded.");
        });
        (_sum, Position, Summary) = (sum, page.Next, summary);
    }

    public void Dispose() => _file.Dispose();

    private static void Record(ITableWriter file, in TableChange change)
    {
        if (change.Range is not { } range)
        {
            var row = change.Row;
            file.Apply(KeySpace.Rows, row.IsRemoval ? TableRow.Create(KeySpace.Rows, row.Key, [], version: RemovedVersion) : row);
            return;
        }

        file.Remove(KeySpace.Rows, range);
        file.Put(KeySpace.Ranges, range.From, KeyRange.Max(range.To, file.Find(KeySpace.Ranges, range.From)?.Value.ToArray() ?? []));
    }
}
