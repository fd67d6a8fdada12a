namespace Akka.Smr.Raft.Snapshots;

/// <summary>
/// The sending side of a snapshot transfer (§5.3). Keeps a window of chunks in flight, which are acknowledged by offset. Rewinds to the
/// last acknowledged offset if there is no progress for a while or the receiver reports a gap.
/// </summary>
internal sealed class SnapshotSending
{
    private readonly int _chunkBytes;
    private readonly int _windowChunks;
    private readonly TimeSpan _retryAfter;
    private long _next;
    private long _rewoundTo = -1;
    private TimeSpan _lastProgressAt;

    /// <summary>Starts a transfer.</summary>
    /// <param name="transfer">The snapshot to send.</param>
    /// <param name="chunkBytes">The size of all chunks but the last.</param>
    /// <param name="windowChunks">The maximum number of chunks in flight.</param>
    /// <param name="retryAfter">The time to wait for an acknowledgement before resending.</param>
    /// <param name="now">The current time.</param>
    public SnapshotSending(TransferId transfer, int chunkBytes, int windowChunks, TimeSpan retryAfter, TimeSpan now)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(chunkBytes);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(windowChunks);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(retryAfter, TimeSpan.Zero);
        Transfer = transfer;
        _chunkBytes = chunkBytes;
        _windowChunks = windowChunks;
        _retryAfter = retryAfter;
        _lastProgressAt = now;
    }

    /// <summary>The snapshot being sent.</summary>
    public TransferId Transfer { get; }

    /// <summary>The number of bytes that the receiver has acknowledged.</summary>
    public long Acknowledged { get; private set; }

    /// <summary>True if the receiver has acknowledged all bytes.</summary>
    public bool IsDone => Acknowledged >= Transfer.Length;

    /// <summary>The time at which to call <see cref="OnTick"/> if there is no progress before then.</summary>
    public TimeSpan Deadline => IsDone ? TimeSpan.MaxValue : _lastProgressAt + _retryAfter;

    /// <summary>Gets the next chunk to send. Returns false if the window is full or all chunks are sent.</summary>
    public bool TryNext(out long offset, out int length)
    {
        offset = _next;
        length = 0;
        if (_next >= Transfer.Length || _next - Acknowledged >= (long)_windowChunks * _chunkBytes)
            return false;

        length = (int)Math.Min(_chunkBytes, Transfer.Length - _next);
        _next += length;
        return true;
    }

    /// <summary>
    /// Handles an acknowledgement of all bytes before an offset. Acknowledgements may be late or duplicated. A lower offset can also mean
    /// that the receiver has restarted the transfer.
    /// </summary>
    public void OnAcknowledged(TransferId transfer, long received, bool isGap, TimeSpan now)
    {
        if (transfer != Transfer || received < 0 || received > Transfer.Length)
            return;
        if (received > Acknowledged)
        {
            Acknowledged = received;
            _next = Math.Max(_next, received);
            _lastProgressAt = now;
        }

        // A lower offset comes from a receiver that lost its data or from a delayed acknowledgement. Only the timeout can tell them apart.
        if (isGap && received == Acknowledged && _rewoundTo != received)
        {
            _rewoundTo = received;
            _next = received;
            _lastProgressAt = now;
        }
    }

    /// <summary>
    /// Rewinds if there has been no progress for too long. <paramref name="received"/> is the offset that the receiver has reported in the
    /// meantime, if any; a lower one means that it has restarted the transfer.
    /// </summary>
    public void OnTick(TimeSpan now, long? received = null)
    {
        if (now < Deadline)
            return;
        if (received is { } lower && lower >= 0 && lower < Acknowledged)
            Acknowledged = lower;
        _next = Acknowledged;
        _rewoundTo = -1;
        _lastProgressAt = now;
    }
}
