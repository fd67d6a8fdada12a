using Akka.Actor;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Lets a node's runner and its operations take turns, so that the application's code is called one at a time. An operation cancels the
/// runner's step, and the runner continues right after it. Thread-safe.
/// </summary>
internal sealed class RunnerGate(ActorSystem system)
{
    private Caller _last = new(Task.CompletedTask, Interrupt: null);

    /// <summary>Runs a step of the runner. Returns false if an operation has cancelled it.</summary>
    public async Task<bool> RunStep(Func<CancellationToken, Task> step, CancellationToken cancellation)
    {
        using var interrupted = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var interrupt = new TaskCompletionSource(Continuations.In(system));
        var running = Enqueue(interrupt, () => step(interrupted.Token), cancellation);
        if (await Task.WhenAny(running, interrupt.Task).ConfigureAwait(false) != running)
            await new TaskClock(system).Cancel(interrupted).ConfigureAwait(false);
        try
        {
            await running.ConfigureAwait(false);
            return !interrupt.Task.IsCompleted;
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            return false;
        }
    }

    public Task RunOperation(Func<Task> operation, CancellationToken cancellation) => Enqueue(interrupt: null, operation, cancellation);

    private static async Task Leave(Task previous, TaskCompletionSource left)
    {
        await previous.ConfigureAwait(false);
        left.SetResult();
    }

    private async Task Enqueue(TaskCompletionSource? interrupt, Func<Task> work, CancellationToken cancellation)
    {
        var left = new TaskCompletionSource(Continuations.In(system));
        var previous = Interlocked.Exchange(ref _last, new Caller(left.Task, interrupt));
        try
        {
            previous.Interrupt?.SetResult();
            await previous.Left.WaitAsync(cancellation).ConfigureAwait(false);
            await work().ConfigureAwait(false);
        }
        finally
        {
            _ = Leave(previous.Left, left);
        }
    }

    /// <param name="Left">Completes when this caller and all earlier ones have left.</param>
    /// <param name="Interrupt">The next caller completes it. Null for an operation.</param>
    private sealed record Caller(Task Left, TaskCompletionSource? Interrupt);
}
