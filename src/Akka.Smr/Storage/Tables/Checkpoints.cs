using System.Buffers.Binary;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Storage.Tables;

/// <summary>Writes the parts of a checkpoint inside a transaction, and reads its root.</summary>
internal static class Checkpoints
{
    private const int RootPieceBytes = 64 << 10;

    /// <summary>Applies changes to the checkpoint that the file has, lists their keys, and returns the new summary.</summary>
    /// <param name="file">The transaction.</param>
    /// <param name="changes">The removed ranges, and then the rows.</param>
    /// <param name="at">The last entry that the new checkpoint covers.</param>
    /// <param name="root">The new root.</param>
    /// <param name="keptLists">The number of change lists to keep, including the new one.</param>
    /// <param name="observer">Learns of the changed rows.</param>
    public static TableSummary Write(
        ITableWriter file, IEnumerable<TableChange> changes, EntryId at, byte[] root, int keptLists, RowObserver? observer = null)
    {
        var previous = TableSummary.Of(file);
        var list = previous is null || keptLists == 0 ? null : new ChangeListWriter(file, previous.Index, at.Index.Value);
        var rows = new RowWriter(file, previous?.Sum ?? default, observer);
        foreach (var change in changes)
        {
            rows.Apply(change);
            list?.Add(change);
        }

        var sum = rows.Finish();
        if (list is null)
            file.Remove(KeySpace.Changes, KeyRange.All);
        var summary = new TableSummary(at, sum, list?.Finish(keptLists) ?? at.Index.Value);
        Seal(file, summary, root);
        return summary;
    }

    /// <summary>Stores the summary and the root, which make the rows a checkpoint.</summary>
    public static void Seal(ITableWriter file, TableSummary summary, byte[] root)
    {
        file.Remove(KeySpace.Root, KeyRange.All);
        for (var offset = 0; offset < root.Length; offset += RootPieceBytes)
        {
            var key = new byte[sizeof(int)];
            BinaryPrimitives.WriteInt32BigEndian(key, offset);
            file.Put(KeySpace.Root, key, root.AsSpan(offset, Math.Min(RootPieceBytes, root.Length - offset)));
        }

        summary.WriteTo(file);
    }

    public static byte[] RootOf(ITableReader file)
    {
        using var root = new MemoryStream();
        foreach (var piece in file.Scan(KeySpace.Root, KeyRange.All))
            root.Write(piece.Value.Span);
        return root.ToArray();
    }
}
