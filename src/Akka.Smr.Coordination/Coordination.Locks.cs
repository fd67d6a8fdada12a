using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination;

public sealed partial class Coordination
{
    /// <summary>Returns a mutually exclusive lock. Its keys are <c>NAME/SESSION</c>, like those of <c>etcdctl lock NAME</c>.</summary>
    /// <param name="name">The name of the lock, shared by all of its users.</param>
    /// <param name="options">
    /// Session options that determine how soon an unresponsive holder loses the lock; null for the configured defaults.
    /// </param>
    public ClusterLock Lock(string name, SessionOptions? options = null) => new(name, CreateSessionQueue(name, "/", options));

    /// <summary>
    /// Returns a lock that can be held by many readers or by one writer. It is independent of a <see cref="Lock"/> with the same name.
    /// </summary>
    /// <param name="name">The name of the lock, shared by all of its users.</param>
    /// <param name="options">
    /// Session options that determine how soon an unresponsive holder loses the lock; null for the configured defaults.
    /// </param>
    public ClusterReadWriteLock ReadWriteLock(string name, SessionOptions? options = null) =>
        new(name, CreateSessionQueue(name, ".rw/", options));

    /// <summary>Returns a semaphore with a fixed number of permits, each of which has at most one holder at a time.</summary>
    /// <param name="name">The name of the semaphore, shared by all of its users.</param>
    /// <param name="permits">The number of permits, at least 1. All concurrent users must pass the same number.</param>
    /// <param name="options">
    /// Session options that determine how soon an unresponsive holder loses its permit; null for the configured defaults.
    /// </param>
    public ClusterSemaphore Semaphore(string name, int permits, SessionOptions? options = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(permits, 1);
        return new ClusterSemaphore(this, name, permits, CreateSessionQueue(name, ".permits/line/", options));
    }

    private SessionQueue CreateSessionQueue(string name, string kind, SessionOptions? options)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return new SessionQueue(this, name + kind, options);
    }
}
