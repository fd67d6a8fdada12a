namespace Akka.Smr.Clients;

/// <summary>All unanswered send attempts, by id.</summary>
internal sealed class InflightTable
{
    private readonly Dictionary<long, SendAttempt> _open = [];
    private long _lastId;

    /// <summary>The number of unanswered attempts.</summary>
    public int Count => _open.Count;

    /// <summary>Returns an unused attempt id.</summary>
    public long NextId() => ++_lastId;

    /// <summary>Records that the requests are sent as one batch.</summary>
    public InflightBatch Send(RequestQueue queue, string target, IReadOnlyList<PendingRequest> requests, TimeSpan deadline)
    {
        var batch = new InflightBatch(queue, target) { Deadline = deadline, Unanswered = requests.Count };
        batch.Attempts.Capacity = requests.Count;
        queue.InFlight += requests.Count;
        foreach (var request in requests)
        {
            var attempt = new SendAttempt(NextId(), request, batch);
            _open.Add(attempt.Id, attempt);
            batch.Attempts.Add(attempt);
            request.Attempts.Add(attempt);
            request.WasSent = true;
        }

        queue.InflightBatches.Add(batch);
        return batch;
    }

    /// <summary>Removes and returns the attempt that a reply belongs to. Returns null for a duplicate or late reply.</summary>
    public SendAttempt? TakeAttempt(long id)
    {
        if (!_open.Remove(id, out var attempt))
            return null;
        attempt.Request.Attempts.Remove(attempt);
        Close(attempt);
        return attempt;
    }

    /// <summary>Removes all attempts of a request that has been completed.</summary>
    public void RemoveAttemptsOf(PendingRequest request)
    {
        foreach (var attempt in request.Attempts)
        {
            _open.Remove(attempt.Id);
            Close(attempt);
        }

        request.Attempts.Clear();
    }

    /// <summary>Abandons a batch that has timed out. The outcome of its requests stays in doubt.</summary>
    public static void Abandon(InflightBatch batch)
    {
        batch.IsAbandoned = true;
        if (batch.Queue.InflightBatches.Remove(batch))
            batch.Queue.InFlight -= batch.Unanswered;
    }

    /// <summary>Returns the request of an attempt that is deferred and has no answer yet; otherwise null.</summary>
    public PendingRequest? FindDeferred(long id) => _open.GetValueOrDefault(id) is { IsDeferred: true } attempt ? attempt.Request : null;

    /// <summary>Marks an attempt as deferred and returns its batch. Returns null if the attempt is already answered.</summary>
    public InflightBatch? Defer(long id)
    {
        if (!_open.TryGetValue(id, out var attempt))
            return null;
        if (!attempt.IsDeferred)
            attempt.Batch.Deferred++;
        attempt.IsDeferred = true;
        return attempt.Batch;
    }

    private static void Close(SendAttempt attempt)
    {
        var batch = attempt.Batch;
        if (attempt.IsDeferred)
            batch.Deferred--;
        if (!batch.IsAbandoned)
            batch.Queue.InFlight--;
        if (--batch.Unanswered == 0)
            batch.Queue.InflightBatches.Remove(batch);
    }
}
