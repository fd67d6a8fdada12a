namespace Akka.Smr.Coordination.Clients;

/// <summary>A completion source that is cancelled when the caller cancels, and fails when the actor system terminates.</summary>
internal sealed class Promise<T>
{
    private readonly TaskCompletionSource<T> _source;
    private readonly CancellationTokenRegistration _cancellation;
    private readonly CancellationTokenRegistration _termination;

    public Promise(TaskCompletionSource<T> source, CancellationToken cancellation, CancellationToken termination)
    {
        _source = source;
        if (cancellation.IsCancellationRequested)
        {
            source.TrySetCanceled(cancellation);
            return;
        }

        _termination = termination.UnsafeRegister(
            static source => ((TaskCompletionSource<T>)source!).TrySetException(
                new SmrUnknownOutcomeException(UnknownReason.TimedOut, "The actor system terminated before the reply arrived.")),
            source);
        _cancellation = cancellation.UnsafeRegister(static (promise, token) => ((Promise<T>)promise!).Cancel(token), this);
    }

    public Task<T> Task => _source.Task;

    /// <summary>Completes the task. Returns false if it has already completed, for example because the caller cancelled.</summary>
    public bool TrySetResult(T value)
    {
        Release();
        return _source.TrySetResult(value);
    }

    public void SetException(Exception reason)
    {
        Release();
        _source.TrySetException(reason);
    }

    // A canceled promise may never get a result, and the termination token would retain it for as long as the node runs.
    private void Cancel(CancellationToken token)
    {
        _termination.Unregister();
        _source.TrySetCanceled(token);
    }

    private void Release()
    {
        _cancellation.Unregister();
        _termination.Unregister();
    }
}
