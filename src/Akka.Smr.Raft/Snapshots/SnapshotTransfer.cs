namespace Akka.Smr.Raft.Snapshots;

/// <summary>
/// The receiving side of a snapshot transfer (§5.3). It runs outside the replica and is equally pure: given a chunk's transfer id, offset
/// and content, it returns the action to take. Chunks are accepted only in order, so only an offset needs to be tracked. The sender rewinds
/// if a chunk is missing.
/// </summary>
internal sealed class SnapshotTransfer
{
    private SnapshotDigest _digest;

    /// <summary>The expected snapshot, or null.</summary>
    public SnapshotMeta? Expected { get; private set; }

    /// <summary>The number of contiguous bytes received. This is the value to acknowledge.</summary>
    public long Received { get; private set; }

    /// <summary>True if all bytes have arrived and the digest matches.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>
    /// Starts expecting a snapshot. Returns true if the data received so far is still valid. That is the case only for exactly the same
    /// bytes, as when a new leader continues the transfer that the old one started. Otherwise the caller must delete the written data.
    /// </summary>
    public bool Expect(SnapshotMeta snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        var isSame = Expected is not null && Expected.Transfer == snapshot.Transfer;
        Expected = snapshot;
        if (!isSame)
            StartOver();

        // An empty snapshot has no chunks to wait for.
        if (snapshot.Length == 0)
            IsComplete = _digest.Value == snapshot.Digest || snapshot.Digest == 0;
        return isSame;
    }

    /// <summary>Classifies one chunk, and accepts it if it is the next.</summary>
    public ChunkVerdict Take(TransferId transfer, long offset, ReadOnlySpan<byte> bytes)
    {
        if (Expected is null || Expected.Transfer != transfer || offset < 0 || bytes.IsEmpty || offset + bytes.Length > Expected.Length)
            return ChunkVerdict.Foreign;
        if (offset > Received)
            return ChunkVerdict.Gap;
        if (offset < Received || IsComplete)
            return ChunkVerdict.Duplicate;

        _digest.Append(bytes);
        Received += bytes.Length;
        if (Received < Expected.Length)
            return ChunkVerdict.Write;
        if (_digest.Value == Expected.Digest)
        {
            IsComplete = true;
            return ChunkVerdict.Complete;
        }

        StartOver();
        return ChunkVerdict.Damaged;
    }

    /// <summary>Stops expecting a snapshot.</summary>
    public void Forget()
    {
        Expected = null;
        StartOver();
    }

    private void StartOver()
    {
        _digest = default;
        Received = 0;
        IsComplete = false;
    }
}
