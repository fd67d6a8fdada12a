namespace Akka.Smr.Clients;

/// <summary>Completes a request through a task. Cancellation only stops the wait; the request itself continues.</summary>
internal sealed class TaskRequestCompletion<T>(TaskCreationOptions continuations) : RequestCompletion
{
    private readonly TaskCompletionSource<SmrResult<T>> _completion = new(continuations);

    // Set before the request is sent to the proxy, and read by the thread that completes the task.
    private CancellationTokenRegistration _cancellation;
    private CancellationTokenRegistration _termination;

    public Task<SmrResult<T>> Result => _completion.Task;

    public override Type Expected => typeof(T);

    /// <summary>Stops the wait when the caller cancels or the actor system terminates.</summary>
    public void StopWaitingWith(CancellationToken cancellation, CancellationToken termination)
    {
        _cancellation = cancellation.Register(static caller =>
            ((TaskRequestCompletion<T>)caller!).Stop(UnknownReason.Canceled, "The caller stopped waiting before the answer came."), this);
        _termination = termination.Register(static caller =>
            ((TaskRequestCompletion<T>)caller!).Stop(UnknownReason.TimedOut, "The actor system ended before the answer came."), this);
    }

    public override void Answer(in SmrResult<object?> result)
    {
        if (!_completion.TrySetResult(Typed(result)))
            return;
        _cancellation.Unregister();
        _termination.Unregister();
    }

    private void Stop(UnknownReason reason, string detail) => Answer(Results.Unknown(reason, detail));

    private static SmrResult<T> Typed(in SmrResult<object?> untyped)
    {
        var result = Results.OfType(untyped, typeof(T));
        return new SmrResult<T>
        {
            Outcome = result.Outcome,
            Value = result.Value is T value ? value : default!,
            Index = result.Index,
            Term = result.Term,
            Failure = result.Failure,
            RefusalValue = result.RefusalValue,
            Rejection = result.Rejection,
            Unknown = result.Unknown,
            Detail = result.Detail,
            Code = result.Code,
            Leader = result.Leader,
            RetryAfter = result.RetryAfter,
            FirstOutcome = result.FirstOutcome,
        };
    }
}
