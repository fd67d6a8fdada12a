using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Clients;

/// <summary>Holds a proxy's requests until they are sent. Requests that may go to different replicas have different queues.</summary>
internal sealed class ProxyQueues
{
    private readonly ProxyContext _proxy;
    private readonly RequestQueue[] _queries;

    // The bounded queries that may wait. On a node without a zone, this is the queue of the linearizable queries.
    private readonly RequestQueue _boundedQueries;

    public ProxyQueues(ProxyContext proxy)
    {
        _proxy = proxy;
        Commands = new CommandQueue(proxy.NewBackoff(), proxy.Session);
        _queries = [.. Enum.GetValues<ReadConsistency>().Select(consistency => new RequestQueue(proxy.NewBackoff(), consistency))];
        ImmediateQueries = new RequestQueue(proxy.NewBackoff(), ReadConsistency.Linearizable) { PrefersNearby = true };
        _boundedQueries = proxy.Settings.Zone.Length == 0
            ? _queries[(int)ReadConsistency.Linearizable]
            : new RequestQueue(proxy.NewBackoff(), ReadConsistency.Linearizable) { PrefersNearby = true, WaitsForBound = true };
        All = [Commands, .. _queries.Union([_boundedQueries]), ImmediateQueries];
    }

    public CommandQueue Commands { get; }

    /// <summary>Bounded queries that the nearest replica should answer at once. Queries that wait for a leader cannot block them.</summary>
    public RequestQueue ImmediateQueries { get; }

    public RequestQueue[] All { get; }

    public void Enqueue(PendingRequest request) => QueueOf(request).Enqueue(request);

    /// <summary>
    /// Makes queries bypass the local replica for a while after it has failed to serve one. This is per queue, because a replica without a
    /// leader can still serve queries that need none.
    /// </summary>
    public bool BypassLocalReplica(InflightBatch inflight, TimeSpan until)
    {
        if (inflight.Queue == Commands || inflight.Target != _proxy.Routing.LocalAddress)
            return false;
        inflight.Queue.BypassLocalUntil = until;
        while (inflight.Queue == ImmediateQueries && ImmediateQueries.HasWork)
            _boundedQueries.Enqueue(ImmediateQueries.TakeNext());
        return true;
    }

    /// <summary>
    /// Returns how long a batch may go without a reply. The timeout grows with each retry, because duplicates do not help a slow group.
    /// It stays below the request timeout: a batch ends with its last request, and would then never make the proxy leave a silent replica.
    /// </summary>
    public TimeSpan ReplyTimeoutOf(RequestQueue queue) => Earlier(
        Backoff.Doubled(_proxy.Settings.RetryInterval, Math.Min(queue.ConsecutiveTimeouts, 3)),
        (_proxy.Settings.RetryInterval + _proxy.Settings.RequestTimeout) / 2);

    /// <summary>Returns the time at which a batch times out or a pause ends next, or <paramref name="due"/> if that is earlier.</summary>
    public TimeSpan DeadlineBefore(TimeSpan due, TimeSpan now)
    {
        foreach (var queue in All)
        {
            foreach (var inflight in queue.InflightBatches)
                due = Earlier(due, inflight.Deadline);
            if (queue.PausedUntil > now && queue.HasWork)
                due = Earlier(due, queue.PausedUntil);
        }

        return due;
    }

    /// <summary>
    /// Chooses the queue of a request. A bounded query goes to the nearest replica first. If that replica cannot answer immediately, the
    /// query is sent as linearizable and keeps its bound: the receiving replica answers alone if its state is recent enough, and
    /// with the leader's help otherwise.
    /// </summary>
    private RequestQueue QueueOf(PendingRequest request)
    {
        if (request.Kind != RequestKind.Query)
            return Commands;
        if (request.Bound is null)
            return _queries[(int)request.Consistency];
        return !request.WasSent && _proxy.Routing.NearestFor(ImmediateQueries, _proxy.Now) is not null ? ImmediateQueries : _boundedQueries;
    }

    private static TimeSpan Earlier(TimeSpan left, TimeSpan right) => left < right ? left : right;
}
