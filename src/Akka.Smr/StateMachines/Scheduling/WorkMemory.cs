namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>
/// Estimates the size of a <see cref="ScheduledWork"/>. It stays in memory also if the state is on disk, and each snapshot or checkpoint
/// serializes it in one piece.
/// </summary>
/// <param name="Timers">The number of pending timers.</param>
/// <param name="Effects">The number of pending effects.</param>
/// <param name="PayloadBytes">The total length of their keys and messages.</param>
/// <param name="Chunks">The number of full chunks that the feed lists.</param>
internal readonly record struct WorkMemory(int Timers, int Effects, long PayloadBytes, int Chunks)
{
    private const long PendingOverheadBytes = 250;
    private const long BytesPerChunk = 100;
    private const long SavedOverheadBytes = 48;

    // Writing a checkpoint, or sending it to another member, holds this many copies at once.
    private const int Copies = 3;

    /// <summary>The memory of the timers and effects.</summary>
    public long PendingBytes => PayloadBytes + (PendingOverheadBytes * (Timers + Effects));

    /// <summary>The memory of the list of chunks.</summary>
    public long ChunkBytes => BytesPerChunk * Chunks;

    public long Bytes => PendingBytes + ChunkBytes;

    public bool IsMostlyPending => PendingBytes > ChunkBytes;

    /// <summary>The length in a snapshot.</summary>
    public long SavedBytes => PayloadBytes + (SavedOverheadBytes * (Timers + Effects + Chunks));

    /// <summary>The memory that a snapshot needs in addition.</summary>
    public long SnapshotBytes => Copies * SavedBytes;
}
