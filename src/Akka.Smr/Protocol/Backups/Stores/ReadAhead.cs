namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>Overlaps blocking reads, each on its own thread, because the requests that they wait for need the thread pool.</summary>
internal static class ReadAhead
{
    public const int Window = 16;

    /// <summary>Returns the results in order. A failure is thrown only if the caller gets as far as its file.</summary>
    public static IEnumerable<TResult> Select<TFile, TResult>(IEnumerable<TFile> files, Func<TFile, TResult> read)
    {
        var running = new Queue<Task<TResult>>();
        foreach (var file in files)
        {
            running.Enqueue(Start(() => read(file)));
            if (running.Count == Window)
                yield return running.Dequeue().GetAwaiter().GetResult();
        }

        while (running.TryDequeue(out var next))
            yield return next.GetAwaiter().GetResult();
    }

    public static Task<T> Start<T>(Func<T> read) =>
        Task.Factory.StartNew(read, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
