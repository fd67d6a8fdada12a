using System.Buffers.Binary;
using Akka.Smr.Topics.Batches;

namespace Akka.Smr.Topics.Store;

/// <summary>The row of a batch: the time of its append, followed by the batch as consumers get it.</summary>
internal readonly record struct StoredBatch(byte[] Row)
{
    public long AppendedAt => BinaryPrimitives.ReadInt64BigEndian(Row);

    public ReadOnlyMemory<byte> Data => Row.AsMemory(sizeof(long));

    public RecordBatch Header => new(Data.Span);

    public static StoredBatch Create(ReadOnlySpan<byte> batch, long offset, long appendedAt, long? timestamp = null)
    {
        var row = GC.AllocateUninitializedArray<byte>(sizeof(long) + batch.Length);
        BinaryPrimitives.WriteInt64BigEndian(row, appendedAt);
        batch.CopyTo(row.AsSpan(sizeof(long)));
        RecordBatch.SetBaseOffset(row.AsSpan(sizeof(long)), offset);
        if (timestamp is { } time)
            RecordBatch.SetAppendTime(row.AsSpan(sizeof(long)), time);
        return new StoredBatch(row);
    }
}
