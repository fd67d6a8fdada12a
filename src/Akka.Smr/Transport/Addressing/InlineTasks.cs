namespace Akka.Smr.Transport.Addressing;

/// <summary>Continues the tasks of a transport on the thread that completes them, so that a blocked thread pool delays nothing.</summary>
internal static class InlineTasks
{
    /// <summary>Maps the result of a task. A failure passes on with its own exception.</summary>
    public static Task<TNext> Then<T, TNext>(this Task<T> task, Func<T, TNext> next) => task.ContinueWith(
        done => next(done.GetAwaiter().GetResult()),
        CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    /// <summary>Runs an action if a task fails or is cancelled.</summary>
    public static void OnFailure(this Task task, Action action) => task.ContinueWith(
        _ => action(),
        CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.NotOnRanToCompletion,
        TaskScheduler.Default);
}
