using Akka.Dispatch;
using Akka.Event;

#pragma warning disable RS0030 // A dispatcher needs threads and a lock.

namespace Akka.Smr.Runtime;

/// <summary>
/// The worker threads and task queue of <see cref="BlockingDispatcherConfigurator"/>. Each idle thread blocks on its own signal. The signal
/// is set outside the lock, because the woken thread often preempts the signalling thread and would then spin on the lock.
/// </summary>
/// <remarks>
/// Waking a thread costs more than most mailbox runs. So between pools with inline hand-off (<c>pass-turns</c>), a thread that submits a
/// task to an idle pool wakes no worker, and runs the task itself after its current mailbox run. That run may block, even on the submitted
/// task. Hand-off is therefore used only while one idle worker of the target pool acts as the poller, which checks the queue periodically.
/// </remarks>
internal sealed class BlockingWorkerPool
{
    /// <summary>
    /// The maximum number of tasks that may wait for a busy thread before another thread is woken. A leader submits three at once: one to
    /// its journal and two to its followers.
    /// </summary>
    public const int MostPassed = 3;

    /// <summary>The maximum time for which a handed-off task waits for a mailbox run that does not finish.</summary>
    public static readonly TimeSpan Watch = TimeSpan.FromMilliseconds(100);

    // Set on threads of a pool with inline hand-off: the thread's own pool, and another pool to which it has submitted a task without
    // waking a worker.
    [ThreadStatic]
    private static BlockingWorkerPool? _home;

    [ThreadStatic]
    private static BlockingWorkerPool? _owed;

    private readonly Lock _gate = new();
    private readonly Queue<IRunnable> _work = new();

    // The most recently idle thread is woken first, because its caches are warm. The poller is woken last.
    private readonly Stack<AutoResetEvent> _asleep = new();
    private readonly string _id;
    private readonly TimeSpan? _watch;
    private readonly EventStream _log;
    private AutoResetEvent? _watcher;

    // True if a task has arrived since the last poll interval began. A pool without tasks does not poll.
    private bool _hasHadWork;

    /// <param name="id">The prefix of the thread names.</param>
    /// <param name="threads">The number of threads.</param>
    /// <param name="watch">The poll interval; null disables inline hand-off.</param>
    /// <param name="log">Receives the exceptions that tasks throw.</param>
    public BlockingWorkerPool(string id, int threads, TimeSpan? watch, EventStream log)
    {
        (_id, _watch, _log) = (id, watch, log);
        for (var number = 1; number <= threads; number++)
            new Thread(Run) { IsBackground = true, Name = $"{id}_{number}" }.Start();
    }

    public bool HasEnded { get; private set; }

    /// <summary>True while an idle thread acts as the poller.</summary>
    public bool IsWatched => Volatile.Read(ref _watcher) is not null;

    /// <summary>Queues a task. Returns false if the pool has stopped.</summary>
    public bool Take(IRunnable run)
    {
        AutoResetEvent? sleeper;
        lock (_gate)
        {
            if (HasEnded)
                return false;
            _work.Enqueue(run);
            _hasHadWork = true;
            sleeper = _work.Count <= MostPassed && _watcher is not null && WillBeBack() ? null : Sleeper();
        }

        sleeper?.Set();
        return true;
    }

    public void End()
    {
        lock (_gate)
        {
            HasEnded = true;
            while (Sleeper() is { } sleeper)
                sleeper.Set();
        }
    }

    /// <summary>
    /// Returns true if the calling thread will run this pool's tasks after its current mailbox run. A thread does that for its own pool and
    /// for at most one other.
    /// </summary>
    private bool WillBeBack() => _home is { } home && (home == this || (_owed ??= this) == this);

    /// <summary>Removes the next thread to wake from the idle threads and returns its signal; null if no thread is idle.</summary>
    private AutoResetEvent? Sleeper()
    {
        if (!_asleep.TryPop(out var sleeper))
            (sleeper, _watcher) = (_watcher, null);
        return sleeper;
    }

    /// <summary>
    /// The worker loop. Supervisors handle the exceptions of actors. Any other exception is logged, and ends neither the thread nor the
    /// process.
    /// </summary>
    private void Run()
    {
        using var signal = new AutoResetEvent(false);
        _home = _watch is null ? null : this;
        while ((Owed() ?? Next(signal)) is { } run)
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
    }

    /// <summary>
    /// Returns a task that this thread has submitted to another pool. If its own pool has tasks, those come first, and a worker of the
    /// other pool is woken instead.
    /// </summary>
    private IRunnable? Owed()
    {
        if (_owed is not { } other)
            return null;
        _owed = null;
        bool isFree;
        lock (_gate)
            isFree = _work.Count == 0;

        AutoResetEvent? sleeper;
        lock (other._gate)
        {
            if (isFree && other._work.TryDequeue(out var run))
            {
                _owed = other._work.Count > 0 ? other : null;
                return run;
            }

            sleeper = other._work.Count > 0 ? other.Sleeper() : null;
        }

        sleeper?.Set();
        return null;
    }

    private IRunnable? Next(AutoResetEvent signal)
    {
        while (true)
        {
            var time = Timeout.InfiniteTimeSpan;
            lock (_gate)
            {
                if (_work.TryDequeue(out var run) || HasEnded)
                    return run;
                if (_watch is { } watch && _watcher is null && _hasHadWork)
                    (_watcher, _hasHadWork, time) = (signal, false, watch);
                else
                    _asleep.Push(signal);
            }

            // A poller that was chosen to be woken just as its wait timed out must consume the signal. Otherwise the signal would end a
            // later wait.
            if (!signal.WaitOne(time) && !TryEndWatch(signal))
                signal.WaitOne();
        }
    }

    private bool TryEndWatch(AutoResetEvent signal)
    {
        lock (_gate)
        {
            if (_watcher != signal)
                return false;
            _watcher = null;
            return true;
        }
    }
}
