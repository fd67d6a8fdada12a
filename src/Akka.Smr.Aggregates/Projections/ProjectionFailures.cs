namespace Akka.Smr.Aggregates.Projections;

/// <summary>Wraps a failure that an event may have caused. The message has no content of events, so that a status can show it.</summary>
internal sealed class EventFailedException(string message, Exception cause) : InvalidOperationException(message, cause)
{
    /// <summary>The event's key, once it is known; otherwise empty.</summary>
    public string Key { get; init; } = "";
}

/// <summary>Reports that the application has not finished a batch in time.</summary>
internal sealed class BatchTimeoutException(TimeSpan limit, bool isAbandoned) : TimeoutException(
    $"The call has not returned within {(long)limit.TotalSeconds} s, and "
    + (isAbandoned ? "has ignored its cancellation. Pass the token to everything that it awaits." : "was cancelled."));

/// <summary>Stands for the failure of an event that needs newer code than this node has.</summary>
internal sealed class NewerEventException(string loss) : InvalidOperationException(
    $"This node's code cannot read {loss}, but the shard's leader can.");

/// <summary>Stands for the failure of an event that an operator has skipped.</summary>
internal sealed class SkippedByOperatorException() : InvalidOperationException("An operator has skipped the event.");

/// <summary>Refuses an operator's call. The message has no content of events.</summary>
internal sealed class OperationRefusedException(string message) : InvalidOperationException(message);

/// <summary>Ends a runner that cannot continue without a change of the application or the database.</summary>
internal sealed class ProjectionStoppedException(string message, Exception? cause = null) : InvalidOperationException(message, cause);

/// <summary>Reports a lasting obstacle that leaves the runner trying. The message has no content of events.</summary>
internal sealed class ProjectionBlockedException(string message) : InvalidOperationException(message);

/// <summary>Reports that the application's code has ended the runner's transaction.</summary>
internal sealed class TransactionEndedException(string message, Exception? cause = null) : InvalidOperationException(message, cause);
