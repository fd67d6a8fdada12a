using Akka.Dispatch;

namespace Akka.Smr.TestKit.Loop;

/// <summary>Runs tasks in the loop. The continuations of a shutdown's tasks would otherwise run on the thread pool.</summary>
internal sealed class LoopTaskScheduler(Incarnation process) : TaskScheduler
{
    private static readonly object TimerMarker = new();

    private ulong _turns;

    /// <summary>Starts work whose continuations stay in the loop.</summary>
    public Task<T> Start<T>(Func<Task<T>> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.None, this).Unwrap();

    /// <summary>
    /// Wraps a timer action that a task of the loop schedules, so that its continuations stay in the loop too. The action's task is not
    /// awaited, so an exception from it ends the run, as from any timer.
    /// </summary>
    public static Action KeepInLoop(Action later) => Current is LoopTaskScheduler loop
        ? () => Task.Factory.StartNew(_ => later(), TimerMarker, CancellationToken.None, TaskCreationOptions.None, loop)
        : later;

    protected override IEnumerable<Task> GetScheduledTasks() => [];

    protected override void QueueTask(Task task) =>
        process.Loop.Ready(new Turn(process, new TaskRun(this, task), StableHash.Add(process.Loop.Seed ^ process.Node.Index, ++_turns)));

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    private sealed class TaskRun(LoopTaskScheduler scheduler, Task task) : IRunnable
    {
        public void Run()
        {
            scheduler.TryExecuteTask(task);
            if (task.AsyncState == TimerMarker)
                task.GetAwaiter().GetResult();
        }

        public void Execute() => Run();
    }
}
