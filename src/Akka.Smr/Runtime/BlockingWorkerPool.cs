using Akka.Dispatch;
using Akka.Event;

#pragma warning disable RS0030 // Whoever runs actors has threads and a lock.

namespace Akka.Smr.Runtime;

/// <summary>
/// The threads of <see cref="BlockingDispatcherConfigurator"/> and their work. Each sleeps on a signal of its own, which is given outside the lock: a thread
/// that is woken often takes the processor from the one that woke it, and would spin for what that one still holds.
/// </summary>
/// <remarks>
/// To wake a thread costs more than most turns of an actor do. So among crews that pass turns, a thread that gives work to an idle crew wakes nobody, and
/// does that work itself when its turn is over. A turn may block, even for the very work that it has given: so this is done only while a sleeper of that
/// crew keeps watch, and looks for work by itself now and then.
/// </remarks>
internal sealed class BlockingWorkerPool
{
    /// <summary>So many turns may wait for a thread that is busy; for more another one is woken. A leader gives three at once: to its journal, and to two followers.</summary>
    public const int MostPassed = 3;

    /// <summary>How long work waits at most for a turn that does not end.</summary>
    public static readonly TimeSpan Watch = TimeSpan.FromMilliseconds(100);

    // Of a thread whose crew passes turns: that crew, and another one that has work from it and has woken nobody.
    [ThreadStatic]
    private static BlockingWorkerPool? _home;

    [ThreadStatic]
    private static BlockingWorkerPool? _owed;

    private readonly Lock _gate = new();
    private readonly Queue<IRunnable> _work = new();

    // Who fell asleep last is woken first: its caches are warm. Who keeps watch is woken last.
    private readonly Stack<AutoResetEvent> _asleep = new();
    private readonly string _id;
    private readonly TimeSpan? _watch;
    private readonly EventStream _log;
    private AutoResetEvent? _watcher;

    // Since the last watch began. A crew without work keeps none.
    private bool _hasHadWork;

    /// <param name="id">What the threads are called after.</param>
    /// <param name="threads">How many there are.</param>
    /// <param name="watch">How long a watch is; null for a crew that passes no turns.</param>
    /// <param name="log">Hears what is thrown.</param>
    public BlockingWorkerPool(string id, int threads, TimeSpan? watch, EventStream log)
    {
        (_id, _watch, _log) = (id, watch, log);
        for (var number = 1; number <= threads; number++)
            new Thread(Run) { IsBackground = true, Name = $"{id}_{number}" }.Start();
    }

    public bool HasEnded { get; private set; }

    /// <summary>Whether a sleeper keeps watch.</summary>
    public bool IsWatched => Volatile.Read(ref _watcher) is not null;

    /// <summary>False if it has ended and takes nothing.</summary>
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

    /// <summary>Whether the calling thread looks after this crew's work when its turn is over. It does that for its own crew, and for one other.</summary>
    private bool WillBeBack() => _home is { } home && (home == this || (_owed ??= this) == this);

    /// <summary>Who is to be woken next, and counts as awake from now on; null if all are.</summary>
    private AutoResetEvent? Sleeper()
    {
        if (!_asleep.TryPop(out var sleeper))
            (sleeper, _watcher) = (_watcher, null);
        return sleeper;
    }

    /// <summary>What an actor throws is its supervisor's. Anything else is told, and ends neither the thread nor the process.</summary>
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

    /// <summary>The work that this thread has left with another crew. That of its own crew goes first: then the other one is woken after all.</summary>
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

            // Who was to be woken just as its watch ended takes that signal, or it would end a later sleep.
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
