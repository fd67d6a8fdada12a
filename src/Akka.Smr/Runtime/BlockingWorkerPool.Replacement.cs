#pragma warning disable RS0030 // A dispatcher needs threads and a lock.

namespace Akka.Smr.Runtime;

/// <content>Replaces a thread that is stuck in a task. That thread ends when its task does, so the pool returns to its size.</content>
internal sealed partial class BlockingWorkerPool
{
    /// <summary>The default of <see cref="MaxReplacementThreads"/>.</summary>
    public const int DefaultMaxReplacementThreads = 16;

    [ThreadStatic]
    private static Worker? _currentWorker;

    private int _startedThreads;

    // The number of threads that have been replaced and are still running their last task.
    private int _replacedThreads;

    /// <summary>The calling thread; null if it belongs to no pool.</summary>
    public static Worker? CurrentWorker => _currentWorker;

    /// <summary>The maximum number of threads that may exist in addition to the configured ones.</summary>
    public int MaxReplacementThreads { get; init; } = DefaultMaxReplacementThreads;

    private void StartThread() => new Thread(Run) { IsBackground = true, Name = $"{_id}_{++_startedThreads}" }.Start();

    /// <summary>Ends a replaced thread. Other threads are woken for the tasks that it would have run after its last one.</summary>
    private void Retire()
    {
        lock (_lock)
            _replacedThreads--;
        WakeWorkerIfNeeded();
        _handOffPool?.WakeWorkerIfNeeded();
    }

    private void WakeWorkerIfNeeded()
    {
        AutoResetEvent? idleWorker;
        lock (_lock)
            idleWorker = _work.Count > 0 ? PopIdleWorker() : null;
        idleWorker?.Set();
    }

    /// <summary>A thread of a pool. With inline hand-off it may be running a task of another pool.</summary>
    internal sealed class Worker(BlockingWorkerPool pool)
    {
        private volatile bool _isReplaced;

        public string PoolId => pool._id;

        public bool IsReplaced => _isReplaced;

        /// <summary>
        /// Starts another thread in place of this one, unless that has been done already. Returns false if the pool has reached
        /// <see cref="MaxReplacementThreads"/>.
        /// </summary>
        public bool TryReplace(bool ignoresLimit = false)
        {
            lock (pool._lock)
            {
                if (_isReplaced || pool.IsStopped)
                    return true;
                if (pool._replacedThreads >= pool.MaxReplacementThreads && !ignoresLimit)
                    return false;
                pool.StartThread();
                pool._replacedThreads++;
                _isReplaced = true;
                return true;
            }
        }
    }
}
