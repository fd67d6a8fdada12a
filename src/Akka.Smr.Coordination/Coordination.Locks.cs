using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination;

public sealed partial class Coordination
{
    /// <summary>A lock that one at a time holds. Its keys are <c>NAME/SESSION</c>, as those of <c>etcdctl lock NAME</c>.</summary>
    /// <param name="name">The same for all who exclude each other.</param>
    /// <param name="options">How soon a holder that is not heard of loses it; null for what is configured.</param>
    public ClusterLock Lock(string name, SessionOptions? options = null) => new(name, LineOf(name, "/", options));

    /// <summary>A lock that many readers hold at once, or one writer alone. It has nothing to do with a <see cref="Lock"/> of the same name.</summary>
    /// <param name="name">The same for all who exclude each other.</param>
    /// <param name="options">How soon a holder that is not heard of loses it; null for what is configured.</param>
    public ClusterReadWriteLock ReadWriteLock(string name, SessionOptions? options = null) => new(name, LineOf(name, ".rw/", options));

    /// <summary>A number of permits, each of which one at a time holds.</summary>
    /// <param name="name">The same for all who share them.</param>
    /// <param name="permits">How many, from 1; the same for all who use it at the same time.</param>
    /// <param name="options">How soon a holder that is not heard of loses its permit; null for what is configured.</param>
    public ClusterSemaphore Semaphore(string name, int permits, SessionOptions? options = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(permits, 1);
        return new ClusterSemaphore(this, name, permits, LineOf(name, ".permits/line/", options));
    }

    private SessionQueue LineOf(string name, string kind, SessionOptions? options)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return new SessionQueue(this, name + kind, options);
    }
}
