using Akka.Dispatch;

namespace Akka.Persistence.Log.Storage;

/// <summary>Moves continuations from a storage thread to a dispatcher.</summary>
internal static class DispatcherExtensions
{
    /// <summary>Returns a task with the same outcome that completes on the dispatcher's threads.</summary>
    public static Task<T> ContinueOn<T>(this MessageDispatcher dispatcher, Task<T> task)
    {
        var completion = new TaskCompletionSource<T>();
        task.ContinueWith(
            done => dispatcher.Schedule(() => completion.SetFromTask(done)), CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return completion.Task;
    }
}
