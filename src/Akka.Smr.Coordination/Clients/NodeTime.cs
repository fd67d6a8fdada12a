using Akka.Actor;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Coordination.Clients;

/// <summary>
/// The node's clock and delays. A simulated actor system has virtual time and a single thread, so there continuations run inline, within
/// the event that they waited for, and never on another thread.
/// </summary>
internal sealed class NodeTime
{
    // Schedulers add a delay to their clock, which overflows near TimeSpan.MaxValue.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromDays(36_500);

    private readonly IScheduler _scheduler;
    private readonly TaskCreationOptions _continuations;

    public NodeTime(ActorSystem system)
    {
        _scheduler = DedicatedThreadScheduler.Of(system);
        _continuations = Continuations.In(system);
    }

    /// <summary>The current time of the monotonic clock.</summary>
    public TimeSpan Now => _scheduler.MonotonicClock;

    /// <summary>Creates a completion source. Outside simulations, its continuations do not run on the completing thread.</summary>
    public TaskCompletionSource<T> Promise<T>() => new(_continuations);

    /// <summary>Returns a task that completes after a delay, which is limited to 100 years.</summary>
    public Task Delay(TimeSpan time, CancellationToken cancellationToken)
    {
        var waiting = Promise<bool>();
        var timer = _scheduler.Advanced.ScheduleOnceCancelable(
            new TimeSpan(Math.Clamp(time.Ticks, 0, MaxDelay.Ticks)), () => waiting.TrySetResult(true));
        if (!cancellationToken.CanBeCanceled)
            return waiting.Task;
        return WithCancellation();

        async Task WithCancellation()
        {
            using var registration = cancellationToken.UnsafeRegister(
                (_, token) =>
                {
                    timer.Cancel();
                    waiting.TrySetCanceled(token);
                },
                null);
            await waiting.Task.ConfigureAwait(false);
        }
    }

    /// <summary>Cancels the source immediately. Outside simulations, its callbacks do not run on the calling thread.</summary>
    public void Cancel(CancellationTokenSource source)
    {
        if (_continuations == TaskCreationOptions.RunContinuationsAsynchronously)
            _ = source.CancelAsync();
        else
            source.Cancel();
    }
}
