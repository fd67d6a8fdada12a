using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Clients;

/// <summary>
/// A queue of requests that are batched together. It tracks the waiting requests, the batches in flight and consecutive timeouts.
/// </summary>
internal class RequestQueue(Backoff backoff, ReadConsistency? consistency)
{
    // The overhead of a request in a batch, in addition to its body.
    private const int OverheadBytes = 64;
    private const int StampBytes = 32;

    private readonly PriorityQueue<PendingRequest, long> _ready = new();

    /// <summary>The consistency level of a query queue; null for commands.</summary>
    public ReadConsistency? Consistency { get; } = consistency;

    /// <summary>True if any replica may answer the queue's queries, so that one in the caller's zone is preferred to the leader.</summary>
    public bool PrefersNearby { get; init; } = consistency == ReadConsistency.Local;

    /// <summary>True if a replica may hold the queue's bounded queries until it has caught up.</summary>
    public bool WaitsForBound { get; init; }

    /// <summary>The batches in flight.</summary>
    public List<InflightBatch> InflightBatches { get; } = [];

    /// <summary>The number of batches in flight that count towards <c>max-inflight-batches</c>.</summary>
    public int ActiveBatches => InflightBatches.Count(static batch => batch.Unanswered > batch.Deferred);

    /// <summary>The number of requests in flight that are not deferred.</summary>
    public int ActiveRequests => InflightBatches.Sum(static batch => batch.Unanswered - batch.Deferred);

    /// <summary>The number of requests that wait to be sent.</summary>
    public virtual int Count => CountOf(_ready);

    /// <summary>The number of unanswered attempts in <see cref="InflightBatches"/>.</summary>
    public int InFlight { get; set; }

    /// <summary>Nothing is sent before this time.</summary>
    public TimeSpan PausedUntil { get; private set; }

    /// <summary>Queries bypass the local replica until this time, because it has just failed to serve one.</summary>
    public TimeSpan BypassLocalUntil { get; set; }

    /// <summary>The number of consecutive batches that timed out.</summary>
    public int ConsecutiveTimeouts { get; private set; }

    /// <summary>True if a request is ready to be sent.</summary>
    public bool HasWork => Peek() is not null;

    public virtual void Enqueue(PendingRequest request)
    {
        request.IsQueued = true;
        _ready.Enqueue(request, request.Arrival);
    }

    /// <summary>Returns the next request to send; null if there is none or none may be sent yet.</summary>
    public virtual PendingRequest? Peek() => Head(_ready);

    /// <summary>Removes the request that <see cref="Peek"/> returns and prepares it for sending.</summary>
    public virtual PendingRequest TakeNext() => Dequeue(_ready);

    /// <summary>
    /// Removes the next batch, limited by count and size. A batch contains at least one request, even if that exceeds the size limit.
    /// </summary>
    public List<PendingRequest> TakeBatch(int maxRequests, int maxBytes)
    {
        var batch = new List<PendingRequest>(Math.Min(Count, maxRequests));
        var bytes = 0;
        while (batch.Count < maxRequests && Peek() is { } next)
        {
            var extras = next.SessionName.Length + next.Mark.Bytes.Length + (next.Lane is null ? 0 : StampBytes);
            var size = next.Body.Length + OverheadBytes + extras;
            if (batch.Count > 0 && bytes + size > maxBytes)
                break;
            bytes += size;
            batch.Add(TakeNext());
        }

        return batch;
    }

    public void Pause(TimeSpan now, TimeSpan atLeast) => PausedUntil = now + Longer(backoff.Next(), atLeast);

    /// <summary>
    /// Pauses for the next backoff delay, capped at <paramref name="atMost"/> unless <paramref name="atLeast"/> is longer.
    /// </summary>
    public void Pause(TimeSpan now, TimeSpan atLeast, TimeSpan atMost) => PausedUntil = now + Longer(backoff.Next(atMost), atLeast);

    /// <summary>Ends the pause early, because the awaited event has occurred.</summary>
    public void Resume() => PausedUntil = TimeSpan.Zero;

    public void OnReply() => ConsecutiveTimeouts = 0;

    public void OnServed()
    {
        ConsecutiveTimeouts = 0;
        backoff.Reset();
    }

    public void OnTimeout() => ConsecutiveTimeouts++;

    private static TimeSpan Longer(TimeSpan left, TimeSpan right) => left > right ? left : right;

    /// <summary>Counts without the requests that have timed out. They are the oldest, and stay queued until the head is read.</summary>
    protected static int CountOf(PriorityQueue<PendingRequest, long> queue) => Head(queue) is null ? 0 : queue.Count;

    protected static PendingRequest? Head(PriorityQueue<PendingRequest, long> queue)
    {
        while (queue.TryPeek(out var request, out _))
        {
            if (!request.IsAnswered)
                return request;
            queue.Dequeue();
        }

        return null;
    }

    protected static PendingRequest Dequeue(PriorityQueue<PendingRequest, long> queue)
    {
        var request = queue.Dequeue();
        request.IsQueued = false;
        return request;
    }
}
