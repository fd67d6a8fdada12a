using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Clients;

/// <summary>
/// The node's time, and waiting by it. In a simulated actor system time is virtual and there is one
/// thread: whoever waits there goes on at once, within the event for which he has waited, and never on another thread.
/// </summary>
internal sealed class NodeTime
{
    private readonly IScheduler _scheduler;
    private readonly TaskCreationOptions _continuations;

    public NodeTime(ActorSystem system)
    {
        _scheduler = DedicatedThreadScheduler.Of(system);
        _continuations = Continuations.In(system);
    }

    /// <summary>By the monotonic clock.</summary>
    public TimeSpan Now => _scheduler.MonotonicClock;

    /// <summary>A task that somebody completes. What waits for it does not run on the thread of who does.</summary>
    public TaskCompletionSource<T> Promise<T>() => new(_continuations);

    /// <summary>Waits for some time.</summary>
    public Task Delay(TimeSpan time, CancellationToken cancellationToken)
    {
        var waiting = Promise<bool>();
        var timer = _scheduler.Advanced.ScheduleOnceCancelable(time > TimeSpan.Zero ? time : TimeSpan.Zero, () => waiting.TrySetResult(true));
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

    /// <summary>Cancels at once. What is to follow from it does not run on this thread.</summary>
    public void Cancel(CancellationTokenSource source)
    {
        if (_continuations == TaskCreationOptions.RunContinuationsAsynchronously)
            _ = source.CancelAsync();
        else
            source.Cancel();
    }
}
