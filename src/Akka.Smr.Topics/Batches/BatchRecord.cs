namespace Akka.Smr.Topics.Batches;

/// <summary>
/// A record of a batch. The timestamp is in Unix milliseconds. A null value is a tombstone, and differs from an empty one.
/// </summary>
internal readonly record struct BatchRecord(long Offset, long Timestamp, byte[]? Key, byte[]? Value, IReadOnlyList<BatchHeader> Headers);

/// <summary>A header of a record. Names may repeat.</summary>
internal readonly record struct BatchHeader(string Name, byte[]? Value);

/// <summary>The idempotent producer of a batch, and the sequence number of the batch's first record.</summary>
internal readonly record struct BatchProducer(long Id, short Epoch, int BaseSequence)
{
    /// <summary>Marks the batch of a producer that is not idempotent.</summary>
    public static BatchProducer None => new(-1, -1, -1);
}

/// <summary>The compression of a batch's records, with the numbers of Kafka's format.</summary>
internal enum BatchCodec
{
    None = 0,
    Gzip = 1,
    Snappy = 2,
    Lz4 = 3,
    Zstd = 4,
}
