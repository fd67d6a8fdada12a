using Akka.Dispatch;
using Akka.Event;

#pragma warning disable RS0030 // A dispatcher needs threads and a lock.

namespace Akka.Smr.Runtime.Dispatchers;

/// <summary>
/// The worker threads and task queue of <see cref="BlockingDispatcherConfigurator"/>. Each idle thread blocks on its own signal. The signal
/// is set outside the lock, because the woken thread often preempts the signalling thread and would then spin on the lock.
/// </summary>
/// <remarks>
/// Waking a thread costs more than most mailbox runs. So between pools with inline hand-off (<c>pass-turns</c>), a thread that submits a
/// task to an idle pool wakes no worker, and runs the task itself after its current mailbox run. That run may block, even on the submitted
/// task. Hand-off is therefore used only while one idle worker of the target pool acts as the poller, which checks the queue periodically.
/// <para>A thread that is stuck in a task can be replaced. It ends when its task does, so the pool returns to its size.</para>
/// </remarks>
internal sealed class BlockingWorkerPool
{
    /// <summary>
    /// The maximum number of tasks that may wait for a busy thread before another thread is woken. A leader submits three at once: one to
    /// its journal and two to its followers.
    /// </summary>
    public const int MaxHandedOffTasks = 3;

    /// <summary>The default of <see cref="MaxReplacementThreads"/>.</summary>
    public const int DefaultMaxReplacementThreads = 16;

    /// <summary>The maximum time for which a handed-off task waits for a mailbox run that does not finish.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    // Set on threads of a pool with inline hand-off: the thread's own pool, and another pool to which it has submitted a task without
    // waking a worker.
    [ThreadStatic]
    private static BlockingWorkerPool? _ownPool;

    [ThreadStatic]
    private static BlockingWorkerPool? _handOffPool;

    private readonly Lock _lock = new();
    private readonly Queue<IRunnable> _work = new();

    // The most recently idle thread is woken first, because its caches are warm. The poller is woken last.
    private readonly Stack<AutoResetEvent> _idle = new();
    private readonly string _id;
    private readonly TimeSpan? _pollInterval;
    private readonly EventStream _log;
    private AutoResetEvent? _poller;

    // True if a task has arrived since the last poll interval began. A pool without tasks does not poll.
    private bool _hasHadWork;

    [ThreadStatic]
    private static Worker? _currentWorker;

    private int _startedThreads;

    // The number of threads that have been replaced and are still running their last task.
    private int _replacedThreads;

    /// <param name="id">The prefix of the thread names.</param>
    /// <param name="threads">The number of threads.</param>
    /// <param name="pollInterval">The poll interval; null disables inline hand-off.</param>
    /// <param name="log">Receives the exceptions that tasks throw.</param>
    public BlockingWorkerPool(string id, int threads, TimeSpan? pollInterval, EventStream log)
    {
        (_id, _pollInterval, _log) = (id, pollInterval, log);
        for (var number = 1; number <= threads; number++)
            StartThread();
    }

    public bool IsStopped { get; private set; }

    /// <summary>True while an idle thread acts as the poller.</summary>
    public bool HasPoller => Volatile.Read(ref _poller) is not null;

    /// <summary>The calling thread; null if it belongs to no pool.</summary>
    public static Worker? CurrentWorker => _currentWorker;

    /// <summary>The maximum number of threads that may exist in addition to the configured ones.</summary>
    public int MaxReplacementThreads { get; init; } = DefaultMaxReplacementThreads;

    /// <summary>Queues a task. Returns false if the pool has stopped.</summary>
    public bool TryEnqueue(IRunnable run)
    {
        AutoResetEvent? idleWorker;
        lock (_lock)
        {
            if (IsStopped)
                return false;
            _work.Enqueue(run);
            _hasHadWork = true;
            idleWorker = _work.Count <= MaxHandedOffTasks && _poller is not null && TryHandOffToCurrentThread() ? null : PopIdleWorker();
        }

        idleWorker?.Set();
        return true;
    }

    public void Stop()
    {
        lock (_lock)
        {
            IsStopped = true;
            while (PopIdleWorker() is { } idleWorker)
                idleWorker.Set();
        }
    }

    /// <summary>
    /// Returns true if the calling thread will run this pool's tasks after its current mailbox run. A thread does that for its own pool and
    /// for at most one other.
    /// </summary>
    private bool TryHandOffToCurrentThread() => _ownPool is { } home && (home == this || (_handOffPool ??= this) == this);

    /// <summary>Removes the next thread to wake from the idle threads and returns its signal; null if no thread is idle.</summary>
    private AutoResetEvent? PopIdleWorker()
    {
        if (!_idle.TryPop(out var idleWorker))
            (idleWorker, _poller) = (_poller, null);
        return idleWorker;
    }

    /// <summary>
    /// The worker loop. Supervisors handle the exceptions of actors. Any other exception is logged, and ends neither the thread nor the
    /// process.
    /// </summary>
    private void Run()
    {
        using var signal = new AutoResetEvent(false);
        _ownPool = _pollInterval is null ? null : this;
        var worker = _currentWorker = new Worker(this);
        while (!worker.IsReplaced && (DequeueHandedOff() ?? Next(signal)) is { } run)
        {
            try
            {
                run.Run();
            }
            catch (Exception failure)
            {
                _log.Publish(new Error(failure, _id, typeof(BlockingDispatcherConfigurator), failure.Message));
            }
        }

        if (worker.IsReplaced)
            Retire();
    }

    /// <summary>
    /// Returns a task that this thread has submitted to another pool. If its own pool has tasks, those come first, and a worker of the
    /// other pool is woken instead.
    /// </summary>
    private IRunnable? DequeueHandedOff()
    {
        if (_handOffPool is not { } other)
            return null;
        _handOffPool = null;
        bool isFree;
        lock (_lock)
            isFree = _work.Count == 0;

        AutoResetEvent? idleWorker;
        lock (other._lock)
        {
            if (isFree && other._work.TryDequeue(out var run))
            {
                _handOffPool = other._work.Count > 0 ? other : null;
                return run;
            }

            idleWorker = other._work.Count > 0 ? other.PopIdleWorker() : null;
        }

        idleWorker?.Set();
        return null;
    }

    private IRunnable? Next(AutoResetEvent signal)
    {
        while (true)
        {
            var time = Timeout.InfiniteTimeSpan;
            lock (_lock)
            {
                if (_work.TryDequeue(out var run) || IsStopped)
                    return run;
                if (_pollInterval is { } pollInterval && _poller is null && _hasHadWork)
                    (_poller, _hasHadWork, time) = (signal, false, pollInterval);
                else
                    _idle.Push(signal);
            }

            // A poller that was chosen to be woken just as its wait timed out must consume the signal. Otherwise the signal would end a
            // later wait.
            if (!signal.WaitOne(time) && !TryStopPolling(signal))
                signal.WaitOne();
        }
    }

    private bool TryStopPolling(AutoResetEvent signal)
    {
        lock (_lock)
        {
            if (_poller != signal)
                return false;
            _poller = null;
            return true;
        }
    }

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
