namespace Akka.Smr.Clients;

/// <summary>One attempt to send a request. Each attempt has its own id, so a reply is never attributed to another attempt.</summary>
internal sealed class SendAttempt(long id, PendingRequest request, InflightBatch batch)
{
    public long Id { get; } = id;

    public PendingRequest Request { get; } = request;

    public InflightBatch Batch { get; } = batch;

    /// <summary>True if the leader has announced that the reply waits for an asynchronous handler.</summary>
    public bool IsDeferred { get; set; }
}

/// <summary>
/// A batch that has been sent. It stays in flight until all its requests are answered or abandoned, which may take several reply messages.
/// </summary>
internal sealed class InflightBatch(RequestQueue queue, string target)
{
    public RequestQueue Queue { get; } = queue;

    /// <summary>The address that it was sent to.</summary>
    public string Target { get; } = target;

    /// <summary>The time at which the batch is abandoned unless a reply arrives first.</summary>
    public TimeSpan Deadline { get; set; }

    /// <summary>The time at which it was sent, by the precise clock; null once its latency is measured.</summary>
    public TimeSpan? SentAt { get; set; }

    /// <summary>The <see cref="RequestQueue.ActiveRequests"/> just after it was sent.</summary>
    public int SentAmong { get; set; }

    /// <summary>All send attempts of the batch, including answered ones.</summary>
    public List<SendAttempt> Attempts { get; } = [];

    /// <summary>The number of unanswered attempts.</summary>
    public int Unanswered { get; set; }

    /// <summary>The number of unanswered attempts that are deferred. A batch with no others does not hold back further batches.</summary>
    public int Deferred { get; set; }

    /// <summary>True once the batch has timed out. Late replies are still accepted, but its requests are retried elsewhere.</summary>
    public bool IsAbandoned { get; set; }
}
