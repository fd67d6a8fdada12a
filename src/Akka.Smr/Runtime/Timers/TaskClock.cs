using System.Diagnostics;
using Akka.Actor;

namespace Akka.Smr.Runtime.Timers;

/// <summary>
/// Provides time to tasks that may outlive their actor system. It uses .NET's timers, which still fire after the system has terminated. In
/// a simulation, it uses the node's virtual time, and keeps all continuations on the simulation's thread.
/// </summary>
internal readonly struct TaskClock(ActorSystem system)
{
    private readonly IScheduler? _simulated = system.Scheduler is ISimulatedScheduler ? system.Scheduler : null;

    /// <summary>The current time of a monotonic clock.</summary>
#pragma warning disable RS0030 // Only used outside simulations, where it must match the timers of .NET.
    public TimeSpan Now => _simulated?.MonotonicClock ?? Stopwatch.GetElapsedTime(0);
#pragma warning restore RS0030

    /// <summary>True in a simulation, whose work must not move to another thread.</summary>
    public bool IsSimulated => _simulated is not null;

    public Task Delay(TimeSpan time, CancellationToken cancellation = default)
    {
        if (_simulated is null)
            return Task.Delay(time, cancellation);
        var elapsed = new TaskCompletionSource();
        _simulated.Advanced.ScheduleOnce(time, elapsed.SetResult);
        return elapsed.Task.WaitAsync(cancellation);
    }

    /// <summary>Cancels a source. Outside simulations, its callbacks do not run on the calling thread.</summary>
    public Task Cancel(CancellationTokenSource source)
    {
        if (_simulated is null)
            return source.CancelAsync();
        source.Cancel();
        return Task.CompletedTask;
    }

    /// <summary>Returns a source that is cancelled after a time, or together with a token. The caller disposes it.</summary>
    public CancellationTokenSource Timeout(TimeSpan time, CancellationToken cancellation = default)
    {
        if (_simulated is null)
        {
            var source = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            source.CancelAfter(time);
            return source;
        }

        var elapsed = new CancellationTokenSource();
        _simulated.Advanced.ScheduleOnce(time, elapsed.Cancel);
        return CancellationTokenSource.CreateLinkedTokenSource(cancellation, elapsed.Token);
    }
}
