namespace Akka.Remote.Sockets.Loops;

/// <summary>
/// The waiting tasks of one event loop, by stage, and whether the loop is blocked. Thread-safe. The queue is bounded by its producers: a
/// mailbox, a connection and a replica's journal each have at most one task in it.
/// </summary>
/// <param name="interrupt">Ends the loop's wait. It is called outside the lock, because the woken thread often preempts the caller.</param>
internal sealed class LoopQueue(Action interrupt)
{
    private readonly Lock _gate = new();
    private readonly StageQueue[] _stages = [new(), new(), new(), new()];
    private int _count;
    private bool _isBlocked;
    private bool _isWakeRequested;
    private bool _isClosed;

    /// <summary>The number of waiting tasks. The value may be stale.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>True while the loop waits for work. The value may be stale.</summary>
    public bool IsBlocked => Volatile.Read(ref _isBlocked);

    /// <summary>Queues a task and wakes the loop. Returns false if the loop has ended.</summary>
    public bool TryAdd(LoopStage stage, LoopTask task, int maxAhead = int.MaxValue)
    {
        bool wasBlocked;
        lock (_gate)
        {
            if (_isClosed)
                return false;
            _stages[(int)stage].Enqueue(task, maxAhead);
            _count++;
            (wasBlocked, _isBlocked) = (_isBlocked, false);
        }

        if (wasBlocked)
            interrupt();
        return true;
    }

    /// <summary>Makes the loop start another round.</summary>
    public void Wake()
    {
        bool wasBlocked;
        lock (_gate)
            (wasBlocked, _isBlocked, _isWakeRequested) = (_isBlocked, false, !_isBlocked);
        if (wasBlocked)
            interrupt();
    }

    /// <summary>Forgets earlier calls of <see cref="Wake"/>. The loop must then read all state that they announced.</summary>
    public void BeginRound() => Interlocked.Exchange(ref _isWakeRequested, false);

    /// <summary>Takes the next task of the first stage in the range that has one.</summary>
    public bool TryTake(LoopStage first, LoopStage last, out LoopTask task)
    {
        task = default;
        if (Count == 0)
            return false;
        lock (_gate)
        {
            for (var stage = first; stage <= last; stage++)
            {
                if (_stages[(int)stage].TryDequeue(out task))
                {
                    _count--;
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Returns true if the loop has nothing to do. From then until <see cref="Unblock"/>, new work interrupts it.</summary>
    public bool TryBlock()
    {
        lock (_gate)
            return _isBlocked = _count == 0 && !_isWakeRequested;
    }

    public void Unblock()
    {
        lock (_gate)
            _isBlocked = false;
    }

    /// <summary>Refuses all further tasks.</summary>
    public void Close()
    {
        lock (_gate)
            _isClosed = true;
    }
}
