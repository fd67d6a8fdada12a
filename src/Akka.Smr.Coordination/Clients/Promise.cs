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
        _cancellation = cancellation.UnsafeRegister(
            static (source, token) => ((TaskCompletionSource<T>)source!).TrySetCanceled(token), source);
        _termination = termination.UnsafeRegister(
            static source => ((TaskCompletionSource<T>)source!).TrySetException(
                new SmrUnknownOutcomeException(UnknownReason.TimedOut, "The actor system terminated before the reply arrived.")),
            source);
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

    private void Release()
    {
        _cancellation.Unregister();
        _termination.Unregister();
    }
}
