using System.Buffers.Binary;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Storage.Tables;

/// <summary>The number of rows and the sum of their hashes. Replicas that have applied the same entries have the same sum.</summary>
internal readonly record struct RowSum(long Count, ulong Hash)
{
    public RowSum With(TableRow? row) => row is { IsRemoval: false } added ? new(Count + 1, Hash + added.Hash) : this;

    public RowSum Without(TableRow? row) => row is { IsRemoval: false } removed ? new(Count - 1, Hash - removed.Hash) : this;
}

/// <summary>Describes the checkpoint that a table file holds.</summary>
/// <param name="At">The last entry that the checkpoint covers.</param>
/// <param name="Sum">The sum of its rows.</param>
/// <param name="ListedAfter">The file lists every key that was changed after this index.</param>
internal sealed record TableSummary(EntryId At, RowSum Sum, long ListedAfter)
{
    private const byte Format = 1;
    private const int Bytes = 1 + (5 * sizeof(long));

    private static readonly byte[] Key = [0];

    public long Index => At.Index.Value;

    /// <summary>Reads the summary of a file; null if the file has no complete checkpoint.</summary>
    public static TableSummary? Of(ITableReader file) => file.Find(KeySpace.Meta, Key) is { } row ? Decode(row.Value.Span) : null;

    public static void RemoveFrom(ITableWriter file) => file.Apply(KeySpace.Meta, TableRow.Removal(Key));

    public static TableSummary Decode(ReadOnlySpan<byte> bytes)
    {
        // Not reported as corruption, because a corrupt file is replaced.
        if (bytes.Length != Bytes || bytes[0] != Format)
            throw new IOException("The tables have an unknown format. A newer version of Akka.Smr may have written them.");
        return new TableSummary(
            new EntryId(new LogIndex(Number(bytes, 0)), new Term(Number(bytes, 1))),
            new RowSum(Number(bytes, 2), (ulong)Number(bytes, 3)), Number(bytes, 4));

        static long Number(ReadOnlySpan<byte> bytes, int at) => BinaryPrimitives.ReadInt64LittleEndian(bytes[(1 + (at * sizeof(long)))..]);
    }

    public byte[] Encode()
    {
        var bytes = new byte[Bytes];
        bytes[0] = Format;
        ReadOnlySpan<long> numbers = [Index, At.Term.Value, Sum.Count, (long)Sum.Hash, ListedAfter];
        for (var i = 0; i < numbers.Length; i++)
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1 + (i * sizeof(long))), numbers[i]);
        return bytes;
    }

    public void WriteTo(ITableWriter file) => file.Put(KeySpace.Meta, Key, Encode());
}
