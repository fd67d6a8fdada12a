namespace Akka.Persistence.Log.Storage;

/// <summary>
/// A thread of our own that takes all work that waits at once. What waits is bounded by those who ask, since each persistent actor has one
/// write on its way.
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

    // What the thread sleeps on, while it does. It is set outside the lock: the woken thread often takes the processor from the one that woke it.
    private AutoResetEvent? _sleeper;

    /// <summary>Starts the thread.</summary>
    /// <param name="name">What debuggers call it.</param>
    /// <param name="work">Does the work. It must not throw.</param>
    /// <param name="close">Is called on the thread after all work is done.</param>
    public StorageThread(string name, Action<List<TWork>> work, Action close)
    {
        (_do, _close) = (work, close);
        _thread = new Thread(Run) { Name = name, IsBackground = true };
        _thread.Start();
    }

    /// <summary>Hands work over. Returns false if the thread takes none any more.</summary>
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

    /// <summary>Lets it do what waits, and end. Returns false if it has not ended in that time.</summary>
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
