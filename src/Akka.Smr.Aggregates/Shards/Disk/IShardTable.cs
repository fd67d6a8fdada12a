namespace Akka.Smr.Aggregates.Shards.Disk;

/// <summary>The ordered table in which a replica keeps a shard's rows. Writes take effect at once and are never rolled back.</summary>
internal interface IShardTable
{
    /// <summary>The index of the log entry that is being applied.</summary>
    long Index { get; }

    /// <summary>Starts to use the table, at the current log entry.</summary>
    void Attach();

    byte[]? Get(byte[] key);

    /// <summary>Writes a row as of the log entry that changed it, which may be an earlier one.</summary>
    void Put(byte[] key, byte[] value, long changedAt);

    void Delete(byte[] key);

    /// <summary>Returns the first rows from a key and below another. It may return fewer than the limit, but none only at the end.</summary>
    IReadOnlyList<KeyValuePair<byte[], byte[]>> Scan(byte[] from, byte[] below, int limit);
}
