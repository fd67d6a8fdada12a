using System.Buffers.Binary;
using System.Text;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Shards.Disk;

/// <content>Reads the pages of an outgoing batch, and stages those of an incoming one.</content>
internal sealed partial class AggregateRows
{
    // The most that the encoding of a page adds to the id and record of one row.
    private const int BytesPerRow = 12;

    // The segments of the incoming batch, by slice. They are not in _segments, so no command or query sees them.
    private readonly Dictionary<int, Segment> _staged;
    private IncomingPages? _incoming;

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
}
