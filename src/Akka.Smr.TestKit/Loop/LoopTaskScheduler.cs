using Akka.Dispatch;

namespace Akka.Smr.TestKit.Loop;

/// <summary>
/// Runs tasks in the loop. The coordinated shutdown goes on from phase to phase by continuations that would otherwise go to the thread
/// pool; started as a task of this scheduler, it keeps to it.
/// </summary>
internal sealed class LoopTaskScheduler(Incarnation process) : TaskScheduler
{
    private static readonly object OfTimer = new();

    private ulong _turns;

    /// <summary>Starts something whose continuations stay in the loop.</summary>
    public Task<T> Start<T>(Func<Task<T>> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.None, this).Unwrap();

    /// <summary>
    /// What a task of the loop leaves to a timer is such a task too: a phase's time-out goes on by a continuation. Nobody waits for that task, so what
    /// it throws ends the run, as from any timer.
    /// </summary>
    public static Action Keep(Action later) => Current is LoopTaskScheduler loop
        ? () => Task.Factory.StartNew(_ => later(), OfTimer, CancellationToken.None, TaskCreationOptions.None, loop)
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
            if (task.AsyncState == OfTimer)
                task.GetAwaiter().GetResult();
        }

        public void Execute() => Run();
    }
}
