namespace Akka.Smr.Coordination.Clients;

/// <summary>Signals a change of users or roles, before any watch of this node receives a later change of a key. Thread-safe.</summary>
internal sealed class AccessChanges
{
    private readonly Lock _lock = new();
    private volatile TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _revision;

    /// <summary>Completes at the next change that a watch of this node observes.</summary>
    public Task Next => _next.Task;

    /// <summary>Records the revision in a reply. A lower one is a change too, because the group may have been restored.</summary>
    public void Observe(long revision)
    {
        lock (_lock)
        {
            if (revision == _revision)
                return;
            var passed = _next;
            (_revision, _next) = (revision, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            passed.SetResult();
        }
    }
}
