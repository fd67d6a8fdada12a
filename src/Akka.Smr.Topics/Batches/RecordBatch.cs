using System.Text.Unicode;
using Akka.Shared;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Akka.Smr.Topics.Batches;

/// <summary>
/// A view of one record batch in Kafka's format, version 2. The properties read only the header, so a handler may use them.
/// <see cref="Validate"/> and <see cref="Records"/> run the batch's codec.
/// </summary>
internal readonly ref struct RecordBatch
{
    public const int HeaderBytes = 61;

    /// <summary>The most that the records of one batch may take after decompression.</summary>
    public const int MaxDecompressedBytes = 16 << 20;

    public const byte Version = 2;

    // The positions of the header's fields. The length counts from the leader epoch, and the checksum from the attributes.
    internal const int LengthAt = 8, LeaderEpochAt = 12, VersionAt = 16, ChecksumAt = 17, AttributesAt = 21, LastOffsetDeltaAt = 23,
        BaseTimestampAt = 27, MaxTimestampAt = 35, ProducerIdAt = 43, ProducerEpochAt = 51, BaseSequenceAt = 53, CountAt = 57;

    internal const int TransactionalFlag = 0x10, ControlFlag = 0x20;

    private const int CodecMask = 7;

    private const int AppendTimeFlag = 8;

    /// <summary>Views the batch at the start of <paramref name="bytes"/>. The next batch starts after <see cref="Bytes"/>.</summary>
    public RecordBatch(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > VersionAt && bytes[VersionAt] != Version)
        {
            throw new InvalidBatchException(BatchFault.UnsupportedFormat,
                $"The record batch has format {bytes[VersionAt]}, but only {Version} is supported. Use a client for Kafka 0.11 or later.");
        }

        var length = bytes.Length < HeaderBytes ? HeaderBytes : ReadInt32BigEndian(bytes[LengthAt..]) + (long)LeaderEpochAt;
        if (length < HeaderBytes || length > bytes.Length)
            throw new InvalidBatchException(BatchFault.Corrupt, $"The record batch should have {length} bytes, but has {bytes.Length}.");
        Bytes = bytes[..(int)length];
    }

    public ReadOnlySpan<byte> Bytes { get; }

    public long BaseOffset => ReadInt64BigEndian(Bytes);

    /// <summary>The last offset that the batch covers. Compaction may have removed its record.</summary>
    public long LastOffset => BaseOffset + ReadInt32BigEndian(Bytes[LastOffsetDeltaAt..]);

    public int Count => ReadInt32BigEndian(Bytes[CountAt..]);

    public long MaxTimestamp => ReadInt64BigEndian(Bytes[MaxTimestampAt..]);

    /// <summary>The timestamp of all records, if the topic has replaced the producer's.</summary>
    public long? AppendTime => (Attributes & AppendTimeFlag) != 0 ? MaxTimestamp : null;

    public BatchCodec Codec => (BatchCodec)(Attributes & CodecMask);

    /// <summary>True for the records of a transaction, and for its markers.</summary>
    public bool IsTransactional => (Attributes & TransactionalFlag) != 0;

    /// <summary>True for the control batch that ends a transaction in a partition.</summary>
    public bool IsMarker => (Attributes & ControlFlag) != 0;

    public BatchProducer Producer => new(
        ReadInt64BigEndian(Bytes[ProducerIdAt..]), ReadInt16BigEndian(Bytes[ProducerEpochAt..]),
        ReadInt32BigEndian(Bytes[BaseSequenceAt..]));

    private short Attributes => ReadInt16BigEndian(Bytes[AttributesAt..]);

    private long BaseTimestamp => ReadInt64BigEndian(Bytes[BaseTimestampAt..]);

    /// <summary>Returns true if validating these bytes may run a codec.</summary>
    public static bool ClaimsCodec(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= HeaderBytes && (ReadInt16BigEndian(bytes[AttributesAt..]) & CodecMask) != 0;

    /// <summary>Sets <see cref="AppendTime"/>. It runs no codec, so a handler may call it.</summary>
    public static void SetAppendTime(Span<byte> batch, long timestamp)
    {
        batch[AttributesAt + 1] |= AppendTimeFlag;
        WriteInt64BigEndian(batch[MaxTimestampAt..], timestamp);
        SetChecksum(batch);
    }

    /// <summary>Assigns the batch's offsets. The checksum does not cover this field.</summary>
    public static void SetBaseOffset(Span<byte> batch, long offset) => WriteInt64BigEndian(batch, offset);

    /// <summary>
    /// Checks that a producer's bytes are exactly one batch that every consumer can read. Corrects the greatest timestamp in the header,
    /// which some clients leave unset, and on which a seek by time relies.
    /// </summary>
    public static RecordBatch Validate(Span<byte> bytes, out bool hasNullKey, int maxDecompressedBytes = MaxDecompressedBytes)
    {
        var batch = new RecordBatch(bytes);
        batch.VerifyChecksum();
        if (batch.Bytes.Length != bytes.Length)
            throw Invalid($"is followed by {bytes.Length - batch.Bytes.Length} more bytes. Send one batch for each partition");
        if ((batch.Attributes & ~(CodecMask | TransactionalFlag)) != 0)
            throw Invalid($"has the attributes {batch.Attributes:x4}. Only the server writes control records and append times");
        if (batch is { IsTransactional: true, Producer.Id: < 0 })
            throw Invalid("is transactional, but has no producer id");
        if (batch.Count < 1 || batch.LastOffset - batch.BaseOffset != batch.Count - 1)
            throw Invalid($"has {batch.Count} records, but covers {batch.LastOffset - batch.BaseOffset + 1} offsets");
        if (batch.Producer is { Id: >= 0 } and ({ Epoch: < 0 } or { BaseSequence: < 0 }))
            throw Invalid("has a producer id, but a negative epoch or sequence number");

        var greatest = batch.CheckRecords(maxDecompressedBytes, out hasNullKey);
        WriteInt32BigEndian(bytes[LeaderEpochAt..], -1);
        if (greatest != batch.MaxTimestamp)
        {
            WriteInt64BigEndian(bytes[MaxTimestampAt..], greatest);
            SetChecksum(bytes);
        }

        return batch;
    }

    /// <summary>Verifies the checksum, and returns copies of the records with absolute offsets and timestamps.</summary>
    public List<BatchRecord> Records(int maxDecompressedBytes = MaxDecompressedBytes)
    {
        VerifyChecksum();
        using var buffer = new BoundedBuffer(maxDecompressedBytes);
        var reader = new RecordReader(BatchCompression.Decompress(Codec, Bytes[HeaderBytes..], buffer));
        var records = new List<BatchRecord>(Math.Clamp(Count, 0, 1024));
        while (reader.MoveNext())
        {
            var record = reader.Copy(BaseOffset, BaseTimestamp);
            records.Add(AppendTime is { } time ? record with { Timestamp = time } : record);
        }

        return records.Count == Count ? records : throw Invalid($"declares {Count} records, but has {records.Count}");
    }

    /// <summary>Returns a validated batch with another codec, and otherwise the same header.</summary>
    public byte[] Recode(BatchCodec codec)
    {
        using var buffer = new BoundedBuffer(MaxDecompressedBytes);
        var records = BatchCompression.Decompress(Codec, Bytes[HeaderBytes..], buffer);
        byte[] batch = [.. Bytes[..HeaderBytes], .. codec == BatchCodec.None ? records : BatchCompression.Compress(codec, records)];
        WriteInt32BigEndian(batch.AsSpan(LengthAt), batch.Length - LeaderEpochAt);
        WriteInt16BigEndian(batch.AsSpan(AttributesAt), (short)((Attributes & ~CodecMask) | (int)codec));
        SetChecksum(batch);
        return batch;
    }

    internal static void SetChecksum(Span<byte> batch) => WriteUInt32BigEndian(batch[ChecksumAt..], ChecksumOf(batch));

    internal static InvalidBatchException Invalid(string what) => new(BatchFault.InvalidRecord, $"The record batch {what}.");

    /// <summary>Returns the greatest timestamp.</summary>
    private long CheckRecords(int maxDecompressedBytes, out bool hasNullKey)
    {
        hasNullKey = false;
        using var buffer = new BoundedBuffer(maxDecompressedBytes);
        var reader = new RecordReader(BatchCompression.Decompress(Codec, Bytes[HeaderBytes..], buffer));
        var (count, greatest, baseTimestamp) = (0, long.MinValue, BaseTimestamp);
        for (; reader.MoveNext(); count++)
        {
            if (reader.OffsetDelta != count)
                throw Invalid($"has the relative offset {reader.OffsetDelta} in record {count}");
            var timestamp = baseTimestamp + reader.TimestampDelta;
            if (timestamp < -1)
                throw Invalid($"has the negative timestamp {timestamp} in record {count}");
            greatest = Math.Max(greatest, timestamp);
            hasNullKey |= !reader.HasKey;
            while (reader.NextHeader(out var name, out _))
            {
                if (!Utf8.IsValid(name))
                    throw Invalid($"has a header name that is not UTF-8 in record {count}");
            }
        }

        return count == Count ? greatest : throw Invalid($"declares {Count} records, but has {count}");
    }

    private void VerifyChecksum()
    {
        var (stored, actual) = (ReadUInt32BigEndian(Bytes[ChecksumAt..]), ChecksumOf(Bytes));
        if (stored != actual)
            throw new InvalidBatchException(BatchFault.Corrupt, $"The record batch has checksum {actual:x8}, but declares {stored:x8}.");
    }

    private static uint ChecksumOf(ReadOnlySpan<byte> batch) => ~Crc32C.Add(uint.MaxValue, batch[AttributesAt..]);
}
