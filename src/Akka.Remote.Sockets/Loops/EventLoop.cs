using System.Diagnostics;
using Akka.Dispatch;
using Akka.Event;
using Akka.Remote.Sockets.IO;

namespace Akka.Remote.Sockets.Loops;

/// <summary>
/// An event loop. In each round it reads its sockets, and then runs the tasks of each <see cref="LoopStage"/>. A message that arrives can
/// therefore be handled, stored and answered without waking another thread.
/// </summary>
/// <remarks>
/// One thread at a time owns the loop. If a task does not return, the <see cref="LoopWatchdog"/> lets a new thread take over. The previous
/// thread ends when its task does. Until then it uses the loop only as any other thread may.
/// </remarks>
#pragma warning disable CA1001 // The loop's last thread disposes the sockets.
internal sealed class EventLoop
#pragma warning restore CA1001
{
    /// <summary>The time after which a round starts no further actor, so that sockets are served under any load.</summary>
    public static readonly TimeSpan RoundBudget = TimeSpan.FromMilliseconds(2);

    private static readonly long RoundBudgetTicks = Timestamps.Of(RoundBudget);
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(1);

    [ThreadStatic]
    private static EventLoop? _current;

    private readonly string _name;
    private readonly LoopWatchdog _watchdog;
    private readonly ILoggingAdapter _log;
    private readonly SocketSet _sockets = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Odd while a task runs. The thread that makes it even again owns the loop: the task's own thread, or one that takes over.
    private long _step;
    private volatile InlinePolicy? _runningPolicy;

    public EventLoop(string name, LoopWatchdog watchdog, ILoggingAdapter log)
    {
        (_name, _watchdog, _log) = (name, watchdog, log);
        Queue = new LoopQueue(_sockets.Interrupt);
        StartThread(Run);
    }

    /// <summary>The loop that the calling thread runs, or ran until it was taken over; null for any other thread.</summary>
    public static EventLoop? Current => _current;

    public LoopQueue Queue { get; }

    /// <summary>A number that changes when a task starts or ends, and that is odd in between.</summary>
    public long Step => Volatile.Read(ref _step);

    /// <summary>Hands a socket over to the loop. Returns false if the loop is stopping.</summary>
    public bool TryAdd(ISelectable member)
    {
        var isAdded = _sockets.TryAdd(member);
        Wake();
        return isAdded;
    }

    /// <summary>Makes the loop call <see cref="ISelectable.Prepare"/> again.</summary>
    public void Wake() => Queue.Wake();

    /// <summary>Closes all sockets in order. The task completes when they are closed. Queued tasks still run.</summary>
    public Task Stop()
    {
        _sockets.Stop();
        Wake();
        return _ended.Task;
    }

    /// <summary>Starts a thread that continues the loop, unless the task of this step has ended by then.</summary>
    public void TakeOver(long step) => StartThread(() =>
    {
        // Counted first, because the stalled task's thread undoes this as soon as it has lost the loop.
        var policy = _runningPolicy;
        policy?.OnStalled();
        _watchdog.OnStalled();
        if (Interlocked.CompareExchange(ref _step, step + 1, step) == step)
            Run();
        else
            EndStall(policy);
    });

    // Start passes on the execution context, as for a dispatcher's own threads. A handler must see the same culture on both.
    private void StartThread(ThreadStart run) => new Thread(run) { Name = _name, IsBackground = true }.Start();

    private void EndStall(InlinePolicy? policy)
    {
        policy?.OnStallEnded();
        _watchdog.OnStallEnded();
    }

    private void Run()
    {
        _current = this;
        while (!_sockets.IsClosed || Queue.Count > 0)
        {
            ServeSockets();
            if (!TryRunTasks())
                return;
        }

        _sockets.Dispose();
        _watchdog.Remove(this);
    }

    private void ServeSockets()
    {
        try
        {
            Queue.BeginRound();
            _sockets.Prepare();
            if (_sockets.IsClosed)
            {
                // The watchdog still covers the remaining tasks. Their successors go to the dispatchers' own threads.
                Queue.Close();
                _ended.TrySetResult();
                return;
            }

            _sockets.Wait(Queue.TryBlock());
            Queue.Unblock();
            _sockets.Dispatch();
        }
        catch (Exception failure)
        {
            // For example, the operating system is out of memory. An unhandled exception would end the process.
            _log.Error(failure, "The socket transport cannot wait for its sockets, and retries in {0}.", PauseAfterFailure);
            Thread.Sleep(PauseAfterFailure);
        }
    }

    /// <summary>Runs the tasks of one round. Returns false if another thread has taken over.</summary>
    private bool TryRunTasks()
    {
        var now = Stopwatch.GetTimestamp();
        var end = now + RoundBudgetTicks;
        LoopTask task;
        while (now < end && Queue.TryTake(LoopStage.Actors, LoopStage.Handlers, out task))
        {
            if (!TryRun(task, ref now))
                return false;
        }

        // A loop that has used its budget is the bottleneck. Other threads then take the work that they can.
        var isBusy = now >= end;
        while (Queue.TryTake(isBusy ? LoopStage.Handlers : LoopStage.Sends, LoopStage.Flushes, out task))
        {
            if (task.Policy is { } policy && now >= end)
                policy.Offload(task.Work);
            else if (!TryRun(task, ref now))
                return false;
        }

        return true;
    }

    private bool TryRun(LoopTask task, ref long now)
    {
        if (task.Policy is { } policy && !policy.Allows(now))
        {
            policy.Offload(task.Work);
            return true;
        }

        _runningPolicy = task.Policy;
        var step = Interlocked.Increment(ref _step);
        _watchdog.Activate();
        RunAndLog(task.Work);
        var start = now;
        now = Stopwatch.GetTimestamp();
        task.Policy?.Record(start, now);
        if (Interlocked.CompareExchange(ref _step, step + 1, step) == step)
            return true;
        EndStall(task.Policy);
        return false;
    }

    private void RunAndLog(IRunnable work)
    {
        try
        {
            work.Run();
        }
        catch (Exception failure)
        {
            // Supervisors handle the exceptions of actors. Any other one ends neither the loop nor the process.
            _log.Error(failure, "A task of the event loop has failed.");
        }
    }
}
