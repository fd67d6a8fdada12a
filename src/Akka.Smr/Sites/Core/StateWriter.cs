using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core;

/// <summary>Orders the writes of a node's state. One write is in flight at a time, and it has the latest state.</summary>
internal sealed class StateWriter(NodeContext node)
{
    private const int MaxWaiters = 1024;

    private List<Waiter> _waiters = [];
    private (SiteState State, List<Waiter> Waiters)? _write;
    private SiteState? _wanted;
    private bool _mustRewrite;

    /// <summary>True if the last write has failed.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>The last durable state; null if there is none.</summary>
    public SiteState? Stored { get; private set; }

    public void OnLoaded(SiteState? stored) => Stored = _wanted = stored;

    /// <summary>Makes the next <see cref="Flush"/> store a state. The waiter is due once that state or a later one is durable.</summary>
    public void Want(SiteState state, Waiter? waiter = null)
    {
        _wanted = state;
        if (waiter is not null && _waiters.Count < MaxWaiters)
            _waiters.Add(waiter);
    }

    /// <summary>Makes the next <see cref="Flush"/> store the state even if it is unchanged.</summary>
    public void Rewrite() => _mustRewrite = true;

    /// <summary>Begins a write if one is needed and possible. Returns the waiters that need none.</summary>
    public IReadOnlyList<Waiter> Flush()
    {
        if (_write is not null || _wanted is not { } state)
            return [];
        var waiters = _waiters;
        _waiters = [];
        if (state == Stored && !_mustRewrite)
            return waiters;
        _write = (state, waiters);
        node.Emit(new SiteEffect.Store(state));
        return [];
    }

    /// <summary>Returns the waiters of the write.</summary>
    public IReadOnlyList<Waiter> OnStored()
    {
        var (state, waiters) = _write!.Value;
        (Stored, _write, HasFailed, _mustRewrite) = (state, null, false, false);
        return waiters;
    }

    /// <summary>Drops the waiters of the write, whose senders repeat their requests. A failed read changes nothing.</summary>
    public void OnFailed() => (HasFailed, _write) = (HasFailed || _write is not null, null);

    /// <summary>A request that is answered once the state is durable, or null to publish the role then.</summary>
    public sealed record Waiter(SiteInput.Request? Request);
}
