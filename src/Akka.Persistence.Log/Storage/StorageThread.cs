namespace Akka.Persistence.Log.Storage;

/// <summary>
/// A dedicated thread that processes all queued work as one batch. The callers bound the queue, because each persistent actor has only one
/// write in flight.
/// </summary>
internal sealed class StorageThread<TWork>
{
    private readonly Lock _gate = new();
    private readonly Action<List<TWork>> _process;
    private readonly Action _close;
    private readonly Thread _thread;
    private List<TWork> _waiting = [];
    private List<TWork> _batch = [];
    private bool _isStopping;

    // The event that the thread waits on while idle. It is signalled outside the lock, because the woken thread often preempts the
    // signalling one.
    private AutoResetEvent? _wakeUp;

    /// <summary>Starts the thread.</summary>
    /// <param name="name">The thread's name in debuggers.</param>
    /// <param name="work">Processes a batch. It must not throw.</param>
    /// <param name="close">Called on the thread after all work is done.</param>
    public StorageThread(string name, Action<List<TWork>> work, Action close)
    {
        (_process, _close) = (work, close);
        _thread = new Thread(Run) { Name = name, IsBackground = true };
        _thread.Start();
    }

    /// <summary>Queues work and starts it. Returns false if the thread is stopping.</summary>
    public bool Post(TWork work)
    {
        var isQueued = Stage(work);
        Wake();
        return isQueued;
    }

    /// <summary>Queues work, which waits for <see cref="Wake"/> or <see cref="RunHere"/>. Returns false after a stop.</summary>
    public bool Stage(TWork work)
    {
        lock (_gate)
        {
            if (!_isStopping)
                _waiting.Add(work);
            return !_isStopping;
        }
    }

    /// <summary>Makes the dedicated thread process the queued work.</summary>
    public void Wake()
    {
        AutoResetEvent? wakeUp = null;
        lock (_gate)
        {
            if (_waiting.Count > 0)
                (wakeUp, _wakeUp) = (_wakeUp, null);
        }

        wakeUp?.Set();
    }

    /// <summary>Processes the queued work on the calling thread if the dedicated one is idle. Otherwise that one processes it.</summary>
    public void RunHere()
    {
        // Holding the signal keeps the dedicated thread asleep.
        AutoResetEvent wakeUp;
        lock (_gate)
        {
            if (_wakeUp is null || _waiting.Count == 0)
                return;
            (wakeUp, _wakeUp) = (_wakeUp, null);
            (_batch, _waiting) = (_waiting, _batch);
        }

        _process(_batch);
        _batch.Clear();
        lock (_gate)
        {
            if (_waiting.Count == 0 && !_isStopping)
            {
                _wakeUp = wakeUp;
                return;
            }
        }

        wakeUp.Set();
    }

    /// <summary>Finishes the queued work and stops the thread. Returns false if that exceeds the timeout.</summary>
    public bool Stop(TimeSpan timeout)
    {
        lock (_gate)
        {
            _isStopping = true;
            _wakeUp?.Set();
            _wakeUp = null;
        }

        return _thread.Join(timeout);
    }

    private void Run()
    {
        using var signal = new AutoResetEvent(false);
        while (DequeueBatch(signal))
        {
            _process(_batch);
            _batch.Clear();
        }

        _close();
    }

    private bool DequeueBatch(AutoResetEvent signal)
    {
        while (true)
        {
            lock (_gate)
            {
                (_batch, _waiting) = (_waiting, _batch);
                if (_batch.Count > 0 || _isStopping)
                    return _batch.Count > 0;
                _wakeUp = signal;
            }

            signal.WaitOne();
        }
    }
}
