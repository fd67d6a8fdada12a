using Akka.Event;

namespace Akka.Remote.Sockets.Loops;

/// <summary>
/// A thread that samples the event loops of a transport. If a loop runs the same task in two consecutive samples, a new thread takes that
/// loop over. A task therefore delays the others by at most two intervals. The watchdog does not wake while no task runs.
/// </summary>
#pragma warning disable CA1001 // Loops may set the signal at any time, and it holds no handle.
internal sealed class LoopWatchdog(TimeSpan interval, ILoggingAdapter log)
#pragma warning restore CA1001
{
    /// <summary>The maximum number of threads that have lost their loop and are still running a task.</summary>
    public const int MaxStalledThreads = 256;

    private readonly ManualResetEventSlim _signal = new(initialState: false, spinCount: 0);

    // The step of each loop at the last sample. It is also the lock.
    private readonly Dictionary<EventLoop, long> _steps = [];
    private Thread? _thread;
    private int _isActive;
    private int _stalledThreads;
    private bool _hasReportedFailure;

    /// <summary>The number of threads that have lost their loop and are still running a task.</summary>
    public int StalledThreads => Volatile.Read(ref _stalledThreads);

    /// <summary>Creates a loop, and monitors it until it ends.</summary>
    public EventLoop StartLoop(string name)
    {
        var loop = new EventLoop(name, this, log);
        lock (_steps)
        {
            _steps.Add(loop, 0);

            // Start passes on the execution context, which the threads that take over a loop inherit.
            if (_thread is null)
                (_thread = new Thread(Run) { Name = "akka-sockets-watchdog", IsBackground = true }).Start();
        }

        return loop;
    }

    /// <summary>Stops monitoring a loop. The thread ends after the last one.</summary>
    public void Remove(EventLoop loop)
    {
        lock (_steps)
            _steps.Remove(loop);
        Activate();
    }

    /// <summary>Resumes sampling. A loop calls it after it has changed its step.</summary>
    public void Activate()
    {
        if (Volatile.Read(ref _isActive) == 0 && Interlocked.Exchange(ref _isActive, 1) == 0)
            _signal.Set();
    }

    public void OnStalled() => Interlocked.Increment(ref _stalledThreads);

    public void OnStallEnded() => Interlocked.Decrement(ref _stalledThreads);

    private void Run()
    {
        while (true)
        {
            _signal.Wait();
            _signal.Reset();
            while (Sample() || !TryDeactivate())
                Thread.Sleep(interval); // The sampling interval, not a wait for a condition.

            lock (_steps)
            {
                if (_steps.Count == 0)
                    return;
            }
        }
    }

    /// <summary>Returns false if a loop has started a task without seeing that it must activate the watchdog.</summary>
    private bool TryDeactivate()
    {
        Interlocked.Exchange(ref _isActive, 0);
        lock (_steps)
        {
            if (_steps.All(static sample => sample.Key.Step == sample.Value))
                return true;
        }

        // If the loop has won the race, its signal starts the next samples.
        return Interlocked.Exchange(ref _isActive, 1) == 1;
    }

    /// <summary>Returns true if a task has run since the last sample.</summary>
    private bool Sample()
    {
        var hasRun = false;
        lock (_steps)
        {
            foreach (var (loop, before) in _steps)
            {
                var step = _steps[loop] = loop.Step;
                var isInTask = long.IsOddInteger(step);
                hasRun |= isInTask || step != before;
                if (isInTask && step == before)
                    TakeOver(loop, step);
            }
        }

        return hasRun;
    }

    private void TakeOver(EventLoop loop, long step)
    {
        try
        {
            if (StalledThreads < MaxStalledThreads)
                loop.TakeOver(step);
            else
                Report($"{MaxStalledThreads} threads are blocked in tasks");
        }
        catch (OutOfMemoryException)
        {
            // This is how the runtime reports that it cannot start a thread. The next sample tries again.
            Report("no thread can be started");
        }
    }

    private void Report(string cause)
    {
        if (!_hasReportedFailure)
            log.Error(
                "An event loop is blocked and cannot be taken over, because {0}. Look for a serializer or an actor that blocks, in a dump "
                + "of the threads named akka-sockets.",
                cause);
        _hasReportedFailure = true;
    }
}
