namespace KeyValue.Hosting;

/// <summary>Collects requests to shut down this process. The first request determines the exit code.</summary>
internal sealed class ShutdownSignal
{
    private readonly TaskCompletionSource<int> _requested = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the exit code when a shutdown is requested.</summary>
    public Task<int> Requested => _requested.Task;

    public void Request(int exitCode, string? reason = null)
    {
        if (_requested.TrySetResult(exitCode) && reason is not null)
            Console.Error.WriteLine(reason);
    }
}
