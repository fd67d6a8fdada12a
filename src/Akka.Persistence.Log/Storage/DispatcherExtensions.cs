using Akka.Dispatch;

namespace Akka.Persistence.Log.Storage;

/// <summary>Moves continuations from a storage thread to a dispatcher.</summary>
internal static class DispatcherExtensions
{
    /// <summary>Returns a task with the same outcome that completes on the dispatcher's threads.</summary>
    public static Task<T> Take<T>(this MessageDispatcher dispatcher, Task<T> answer)
    {
        var taken = new TaskCompletionSource<T>();
        answer.ContinueWith(
            done => dispatcher.Schedule(() => taken.SetFromTask(done)), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return taken.Task;
    }
}
