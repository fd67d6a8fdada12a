namespace Akka.Persistence.Log.Storage;

/// <summary>
/// A dedicated thread that processes all queued work as one batch. The callers bound the queue, because each persistent actor has only one
/// write in flight.
/// </summary>
internal sealed class StorageThread<TWork>
{
    private readonly Lock _gate = new();
    private readonly Action<List<TWork>> _do;
    private readonly Action _close;
    private readonly Thread _thread;
    private List<TWork> _waiting = [];
    private List<TWork> _taken = [];
    private bool _ends;

    // The event that the thread waits on while idle. It is signalled outside the lock, because the woken thread often preempts the
    // signalling one.
    private AutoResetEvent? _sleeper;

    /// <summary>Starts the thread.</summary>
    /// <param name="name">The thread's name in debuggers.</param>
    /// <param name="work">Processes a batch. It must not throw.</param>
    /// <param name="close">Called on the thread after all work is done.</param>
    public StorageThread(string name, Action<List<TWork>> work, Action close)
    {
        (_do, _close) = (work, close);
        _thread = new Thread(Run) { Name = name, IsBackground = true };
        _thread.Start();
    }

    /// <summary>Queues work. Returns false if the thread is stopping.</summary>
    public bool Post(TWork work)
    {
        AutoResetEvent? sleeper;
        lock (_gate)
        {
            if (_ends)
                return false;
            _waiting.Add(work);
            (sleeper, _sleeper) = (_sleeper, null);
        }

        sleeper?.Set();
        return true;
    }

    /// <summary>Finishes the queued work and stops the thread. Returns false if that exceeds the timeout.</summary>
    public bool End(TimeSpan patience)
    {
        lock (_gate)
        {
            _ends = true;
            _sleeper?.Set();
            _sleeper = null;
        }

        return _thread.Join(patience);
    }

    private void Run()
    {
        using var signal = new AutoResetEvent(false);
        while (Take(signal))
        {
            _do(_taken);
            _taken.Clear();
        }

        _close();
    }

    private bool Take(AutoResetEvent signal)
    {
        while (true)
        {
            lock (_gate)
            {
                (_taken, _waiting) = (_waiting, _taken);
                if (_taken.Count > 0 || _ends)
                    return _taken.Count > 0;
                _sleeper = signal;
            }

            signal.WaitOne();
        }
    }
}
