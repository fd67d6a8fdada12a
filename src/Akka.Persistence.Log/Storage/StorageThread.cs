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

    /// <summary>Queues work. Returns false if the thread is stopping.</summary>
    public bool Post(TWork work)
    {
        AutoResetEvent? wakeUp;
        lock (_gate)
        {
            if (_isStopping)
                return false;
            _waiting.Add(work);
            (wakeUp, _wakeUp) = (_wakeUp, null);
        }

        wakeUp?.Set();
        return true;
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
