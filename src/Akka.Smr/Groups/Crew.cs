using Akka.Dispatch;
using Akka.Event;

#pragma warning disable RS0030 // Whoever runs actors has threads and a lock.

namespace Akka.Smr.Groups;

/// <summary>
/// The threads of <see cref="SleepingThreads"/> and their work. Each sleeps on a signal of its own, which is given outside the lock: a thread
/// that is woken often takes the processor from the one that woke it, and would spin for what that one still holds.
/// </summary>
internal sealed class Crew
{
    private readonly Lock _gate = new();
    private readonly Queue<IRunnable> _work = new();

    // Who fell asleep last is woken first: its caches are warm.
    private readonly Stack<AutoResetEvent> _asleep = new();
    private readonly string _id;
    private readonly EventStream _log;

    public Crew(string id, int threads, EventStream log)
    {
        (_id, _log) = (id, log);
        for (var number = 1; number <= threads; number++)
            new Thread(Run) { IsBackground = true, Name = $"{id}_{number}" }.Start();
    }

    public bool HasEnded { get; private set; }

    /// <summary>False if it has ended and takes nothing.</summary>
    public bool Take(IRunnable run)
    {
        AutoResetEvent? sleeper;
        lock (_gate)
        {
            if (HasEnded)
                return false;
            _work.Enqueue(run);
            _asleep.TryPop(out sleeper);
        }

        sleeper?.Set();
        return true;
    }

    public void End()
    {
        lock (_gate)
        {
            HasEnded = true;
            while (_asleep.TryPop(out var sleeper))
                sleeper.Set();
        }
    }

    /// <summary>What an actor throws is its supervisor's. Anything else is told, and ends neither the thread nor the process.</summary>
    private void Run()
    {
        using var signal = new AutoResetEvent(false);
        while (Next(signal) is { } run)
        {
            try
            {
                run.Run();
            }
            catch (Exception failure)
            {
                _log.Publish(new Error(failure, _id, typeof(SleepingThreads), failure.Message));
            }
        }
    }

    private IRunnable? Next(AutoResetEvent signal)
    {
        while (true)
        {
            lock (_gate)
            {
                if (_work.TryDequeue(out var run) || HasEnded)
                    return run;
                _asleep.Push(signal);
            }

            signal.WaitOne();
        }
    }
}
