namespace Akka.Remote.Sockets.Loops;

/// <summary>
/// The tasks of one <see cref="LoopStage"/>, in the order of arrival, except that a task may limit how many others it waits for. A remote
/// message passes through seven shared actors. If each waited for a long backlog, a round trip would exceed any timeout.
/// </summary>
internal sealed class StageQueue
{
    private readonly Queue<LoopTask> _inOrder = new();

    // Ordered by the value of _taken at which each is due.
    private readonly PriorityQueue<LoopTask, long> _overtaking = new();
    private long _taken;

    /// <summary>Adds a task.</summary>
    /// <param name="task">The task.</param>
    /// <param name="maxAhead">The task overtakes all but this many of the waiting ones. At least 1, so that they cannot starve.</param>
    public void Enqueue(LoopTask task, int maxAhead)
    {
        if (_inOrder.Count <= maxAhead)
            _inOrder.Enqueue(task);
        else
            _overtaking.Enqueue(task, _taken + maxAhead);
    }

    public bool TryDequeue(out LoopTask task)
    {
        if (_overtaking.TryPeek(out _, out var due) && due <= _taken)
            return _overtaking.TryDequeue(out task, out _);
        if (!_inOrder.TryDequeue(out task))
            return false;
        _taken++;
        return true;
    }
}
