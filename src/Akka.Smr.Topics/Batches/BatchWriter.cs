using System.Numerics;
using System.Text;
using static System.Buffers.Binary.BinaryPrimitives;
using static Akka.Smr.Topics.Batches.RecordBatch;

namespace Akka.Smr.Topics.Batches;

/// <summary>
/// Writes record batches in Kafka's format. Without a codec the result depends only on the input, so a handler may call it.
/// </summary>
internal static class BatchWriter
{
    /// <summary>
    /// Writes at least one record. A producer numbers its records from 0. Offsets must ascend, may have gaps, and must be within
    /// <see cref="int.MaxValue"/> of the first.
    /// </summary>
    public static byte[] Write(
        IReadOnlyList<BatchRecord> records, BatchProducer? producer = null, BatchCodec codec = BatchCodec.None, int flags = 0)
    {
        var first = records[0];
        var (length, greatest) = (HeaderBytes, long.MinValue);
        for (var i = 0; i < records.Count; i++)
        {
            if (i > 0)
                ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(records[i].Offset, records[i - 1].Offset);
            length = checked(length + FieldSize(ContentSize(records[i], first)));
            greatest = Math.Max(greatest, records[i].Timestamp);
        }

        var batch = new byte[length];
        var rest = batch.AsSpan(HeaderBytes);
        for (var i = 0; i < records.Count; i++)
            WriteRecord(ref rest, records[i], first);
        if (codec != BatchCodec.None)
            batch = [.. batch.AsSpan(0, HeaderBytes), .. BatchCompression.Compress(codec, batch.AsSpan(HeaderBytes))];

        WriteInt16BigEndian(batch.AsSpan(AttributesAt), (short)((int)codec | flags));
        WriteInt32BigEndian(batch.AsSpan(LastOffsetDeltaAt), checked((int)(records[^1].Offset - first.Offset)));
        WriteInt32BigEndian(batch.AsSpan(CountAt), records.Count);
        return Finish(batch, first.Offset, first.Timestamp, greatest, producer ?? BatchProducer.None);
    }

    /// <summary>Writes a batch without records, which moves a consumer past <paramref name="lastOffset"/>.</summary>
    public static byte[] Empty(long lastOffset) => Finish(new byte[HeaderBytes], lastOffset, -1, -1, BatchProducer.None);

    /// <summary>Writes a transaction's marker. Its key is a version and the result, and its value a version and an unused epoch.</summary>
    public static byte[] Marker(long producer, short epoch, bool commits, long timestamp) => Write(
        [new BatchRecord(0, timestamp, [0, 0, 0, Convert.ToByte(commits)], new byte[6], [])], new BatchProducer(producer, epoch, -1),
        flags: TransactionalFlag | ControlFlag);

    /// <summary>Returns an upper bound of what a record adds to an uncompressed batch, whatever its offset and timestamp.</summary>
    public static int MaxSize(in BatchRecord record) => FieldSize(ContentSize(record, record) + 13);

    private static byte[] Finish(byte[] batch, long baseOffset, long baseTimestamp, long maxTimestamp, BatchProducer producer)
    {
        SetBaseOffset(batch, baseOffset);
        WriteInt32BigEndian(batch.AsSpan(LengthAt), batch.Length - LeaderEpochAt);
        WriteInt32BigEndian(batch.AsSpan(LeaderEpochAt), -1);
        batch[VersionAt] = RecordBatch.Version;
        WriteInt64BigEndian(batch.AsSpan(BaseTimestampAt), baseTimestamp);
        WriteInt64BigEndian(batch.AsSpan(MaxTimestampAt), maxTimestamp);
        WriteInt64BigEndian(batch.AsSpan(ProducerIdAt), producer.Id);
        WriteInt16BigEndian(batch.AsSpan(ProducerEpochAt), producer.Epoch);
        WriteInt32BigEndian(batch.AsSpan(BaseSequenceAt), producer.BaseSequence);
        SetChecksum(batch);
        return batch;
    }

    private static int ContentSize(in BatchRecord record, in BatchRecord first)
    {
        var size = checked(1 + VarintSize(unchecked(record.Timestamp - first.Timestamp)) + VarintSize(record.Offset - first.Offset) +
            FieldSize(record.Key?.Length ?? 0) + FieldSize(record.Value?.Length ?? 0) + VarintSize(record.Headers.Count));
        foreach (var (name, value) in record.Headers)
            size = checked(size + FieldSize(Encoding.UTF8.GetByteCount(name)) + FieldSize(value?.Length ?? 0));
        return size;
    }

    private static void WriteRecord(ref Span<byte> to, in BatchRecord record, in BatchRecord first)
    {
        WriteVarint(ref to, ContentSize(record, first));
        to = to[1..];
        WriteVarint(ref to, record.Timestamp - first.Timestamp);
        WriteVarint(ref to, record.Offset - first.Offset);
        WriteField(ref to, record.Key);
        WriteField(ref to, record.Value);
        WriteVarint(ref to, record.Headers.Count);
        foreach (var (name, value) in record.Headers)
        {
            WriteField(ref to, Encoding.UTF8.GetBytes(name));
            WriteField(ref to, value);
        }
    }

    private static void WriteField(ref Span<byte> to, byte[]? bytes)
    {
        WriteVarint(ref to, bytes?.Length ?? -1);
        bytes.AsSpan().CopyTo(to);
        to = to[(bytes?.Length ?? 0)..];
    }

    private static void WriteVarint(ref Span<byte> to, long value)
    {
        var (rest, i) = (ZigZag(value), 0);
        for (; rest >= 0x80; rest >>= 7)
            to[i++] = (byte)(rest | 0x80);
        to[i++] = (byte)rest;
        to = to[i..];
    }

    private static int FieldSize(int length) => VarintSize(length) + length;

    private static int VarintSize(long value) => (BitOperations.Log2(ZigZag(value)) / 7) + 1;

    private static ulong ZigZag(long value) => (ulong)((value << 1) ^ (value >> 63));
}
