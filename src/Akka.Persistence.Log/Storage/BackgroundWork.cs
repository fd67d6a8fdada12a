using System.Collections.Concurrent;

namespace Akka.Persistence.Log.Storage;

/// <summary>
/// File operations that run in order, off the writing thread. A thread that needs a job's result runs the job itself unless it has started.
/// Progress therefore never depends on the scheduler, which tests replace to choose the order of steps.
/// </summary>
/// <param name="schedule">Runs an action on the background thread.</param>
/// <param name="faults">Counts the failures.</param>
internal sealed class BackgroundWork(Action<Action> schedule, DiskFaults faults)
{
    private readonly ConcurrentQueue<Lazy<Exception?>> _jobs = new();
    private readonly object _running = new();

    /// <summary>Queues a job. Reading the result completes the job, ahead of earlier ones if necessary, and gives its failure.</summary>
    public Lazy<Exception?> Post(Action work)
    {
        var job = new Lazy<Exception?>(() =>
        {
            try
            {
                work();
                return null;
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or OutOfMemoryException)
            {
                faults.OnWriteFailed(failure);
                return failure;
            }
        });
        _jobs.Enqueue(job);
        schedule(() => Run(maxJobs: 1));
        return job;
    }

    /// <summary>Completes all queued jobs.</summary>
    public void Drain() => Run(int.MaxValue);

    private void Run(int maxJobs)
    {
        lock (_running)
        {
            for (var done = 0; done < maxJobs && _jobs.TryDequeue(out var job); done++)
                _ = job.Value;
        }
    }
}
