using System.Collections;
using Akka.Actor;
using Akka.Event;
using Akka.Util;
using TasksByPhase = System.Collections.Generic.IReadOnlyDictionary<
    string, System.Collections.Immutable.ImmutableList<(string Name, System.Func<System.Threading.Tasks.Task<Akka.Done>> Start)>>;

namespace Akka.Smr.TestKit.Loop;

/// <summary>
/// Runs the phases of a system's <see cref="CoordinatedShutdown"/> in the loop, because Akka.NET would run them on the thread pool. It must
/// be started by a <see cref="LoopTaskScheduler"/>.
/// </summary>
internal sealed class LoopShutdown(CoordinatedShutdown shutdown)
{
    // Each step takes a turn even if its task is complete, so that actors can run in between, as they do beside the thread pool.
    private const ConfigureAwaitOptions NextTurn = ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.ForceYielding;

    private readonly ILoggingAdapter _log = Logging.GetLogger(shutdown.System, typeof(CoordinatedShutdown));

    /// <summary>Starts the shutdown unless it has begun. All callers get the same task, also those of Akka.NET's own method.</summary>
    public Task<Done> Run(CoordinatedShutdown.Reason reason)
    {
        var completion = PrivateMembers.Read<TaskCompletionSource<Done>>(shutdown, "_runPromise");
        if (PrivateMembers.Read<AtomicReference<CoordinatedShutdown.Reason?>>(shutdown, "_runStarted").CompareAndSet(null, reason))
        {
            _log.Info("The coordinated shutdown begins, for the reason {0}.", reason.GetType().Name);
            _ = RunPhases(completion);
        }

        return completion.Task;
    }

    private async Task RunPhases(TaskCompletionSource<Done> completion)
    {
        try
        {
            foreach (var phase in PrivateMembers.Read<List<string>>(shutdown, "OrderedPhases"))
                await RunPhase(phase).ConfigureAwait(NextTurn);
            completion.SetResult(Done.Instance);
        }
        catch (Exception failure)
        {
            completion.SetException(failure);
        }
    }

    /// <summary>Reads the tasks and the timeout only now, because earlier phases may have changed them.</summary>
    private Task RunPhase(string phase)
    {
        if (!PrivateMembers.Read<TasksByPhase>(shutdown, "_tasks").TryGetValue(phase, out var tasks))
            return Task.CompletedTask;
        var recovers = PrivateMembers.Read<bool>(PrivateMembers.Read<IDictionary>(shutdown, "Phases")[phase]!, "Recover");
        var all = AwaitAll([.. tasks.Select(task => RunTask(phase, task.Name, task.Start, recovers))]);
        return Task.WhenAny(all, TimeOut(phase, all, recovers)).Unwrap();
    }

    private static async Task AwaitAll(Task[] tasks) => await Task.WhenAll(tasks).ConfigureAwait(NextTurn);

    private async Task RunTask(string phase, string name, Func<Task<Done>> start, bool recovers)
    {
        try
        {
            await start().ConfigureAwait(NextTurn);
        }
        catch (Exception failure) when (recovers)
        {
            _log.Warning("The task {0} has failed in the shutdown's phase {1}: {2}", name, phase, failure.Message);
        }
    }

    private async Task TimeOut(string phase, Task tasks, bool recovers)
    {
        var timeout = shutdown.Timeout(phase);
        var elapsed = new TaskCompletionSource();
        shutdown.System.Scheduler.Advanced.ScheduleOnce(timeout, elapsed.SetResult);
        await elapsed.Task.ConfigureAwait(NextTurn);
        if (tasks.IsCompleted)
            return;
        var problem = $"The shutdown's phase {phase} has timed out after {timeout}.";
        if (!recovers)
            throw new TimeoutException(problem);
        _log.Warning("{0}", problem);
    }
}
