namespace Akka.Smr.Raft.Snapshots;

/// <summary>The action that a receiver takes for a snapshot chunk.</summary>
internal enum ChunkVerdict : byte
{
    /// <summary>The chunk is the next one: append it, then acknowledge <see cref="SnapshotTransfer.Received"/>.</summary>
    Write,

    /// <summary>The chunk is the next and last one: append it. The snapshot is complete and the digest matches.</summary>
    Complete,

    /// <summary>The chunk was received before: drop it and acknowledge again.</summary>
    Duplicate,

    /// <summary>An earlier chunk is missing: drop this one and acknowledge, so that the sender rewinds.</summary>
    Gap,

    /// <summary>The chunk belongs to another transfer: drop it without responding.</summary>
    Foreign,

    /// <summary>All chunks have arrived but the digest does not match. The written data is useless, and the transfer restarts.</summary>
    Damaged,
}
