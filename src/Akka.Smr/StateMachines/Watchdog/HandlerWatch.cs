using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.StateMachines.Watchdog;

/// <summary>
/// Records which handler a state machine's actor is running, for the <see cref="HandlerWatchdog"/> to sample from another thread. It reads
/// no clock for that. Only the actor writes to it.
/// </summary>
[ExtensionApi]
internal sealed class HandlerWatch
{
    // Incremented before any other field changes. Equal values in two samples therefore mean that the same code is still running.
    private int _step;
    private int _depth;
    private volatile bool _isRunning;
    private volatile HandlerKind _kind;
    private volatile object? _message;
    private volatile object? _token;
    private volatile BlockingWorkerPool.Worker? _worker;
    private HandlerKind _runKind;

    /// <summary>The watchdog's record of the actor; null if no watchdog monitors it, as in a simulation.</summary>
    public WatchedMachine? Watched { get; set; }

    /// <summary>Whether the actor is processing a message.</summary>
    public bool IsRunning => _isRunning;

    /// <summary>Null unless the state machine measures the time of its partitions.</summary>
    public PartitionTimer? Partitions { get; set; }

    /// <summary>Counts the rest of the actor's message for a partition, until the next call.</summary>
    public void WorkFor(int partition)
    {
        if (_isRunning)
            Partitions?.SwitchTo(partition);
    }

    /// <summary>
    /// Marks the start of a command or event handler. Call <see cref="Exit"/> in a <c>finally</c> block. If calls are nested, the outermost
    /// one is reported.
    /// </summary>
    /// <param name="message">The command or event.</param>
    /// <param name="token">Identifies a command that is not in the log yet, in <see cref="HandlerStuck"/>; null for any other.</param>
    public void Enter(object message, object? token = null) =>
        EnterAs(token is null ? HandlerKind.Committed : HandlerKind.Decision, message, token);

    /// <summary>Like <see cref="Enter"/>, for user code of any kind.</summary>
    public void EnterAs(HandlerKind kind, object? message = null, object? token = null)
    {
        if (_depth++ == 0)
            Set(kind, message, token);
    }

    /// <summary>Marks the end of the handler.</summary>
    public void Exit()
    {
        if (--_depth == 0)
            Set(_runKind, null, null);
    }

    /// <summary>Marks the start of a message of the actor. This covers the user code that runs outside <see cref="Enter"/>.</summary>
    public void BeginMessage(object message)
    {
        _runKind = message switch
        {
            RunQueries => HandlerKind.Query,
            ComputeDigest => HandlerKind.Digest,
            TakeSnapshot or SnapshotAppended => HandlerKind.Snapshot,
            RestoreSnapshot or SnapshotRead => HandlerKind.Restore,
            StartMachine => HandlerKind.Start,
            _ => HandlerKind.Committed,
        };
        Set(_runKind, null, null);
        _worker = BlockingWorkerPool.CurrentWorker;
        _isRunning = true;
        Watched?.Activate();
    }

    /// <summary>Marks the end of a message of the actor.</summary>
    public void EndMessage()
    {
        Volatile.Write(ref _step, _step + 1);
        _isRunning = false;
        _depth = 0;
        Partitions?.SwitchTo(null);
    }

    /// <summary>Returns what the actor is running; null if it is idle, or if it has moved on during this call.</summary>
    public Sample? TakeSample()
    {
        var step = Volatile.Read(ref _step);
        var sample = new Sample(step, _kind, _message, _token, _worker);
        return _isRunning && step == Volatile.Read(ref _step) ? sample : null;
    }

    private void Set(HandlerKind kind, object? message, object? token)
    {
        Volatile.Write(ref _step, _step + 1);
        _kind = kind;
        _message = message;
        _token = token;
    }

    /// <summary>The code that the actor is running, and its thread if that belongs to a <see cref="BlockingWorkerPool"/>.</summary>
    internal readonly record struct Sample(int Step, HandlerKind Kind, object? Message, object? Token, BlockingWorkerPool.Worker? Worker);
}
