namespace Akka.Smr.Aggregates.Projections;

/// <summary>Wraps a failure that an event may have caused. The message has no content of events, so that a status can show it.</summary>
internal sealed class EventFailedException(string message, Exception cause) : InvalidOperationException(message, cause);

/// <summary>Ends a runner that cannot continue without a change of the application or the database.</summary>
internal sealed class ProjectionStoppedException(string message, Exception? cause = null) : InvalidOperationException(message, cause);

/// <summary>Reports that the application's code has ended the runner's transaction.</summary>
internal sealed class TransactionEndedException(string message, Exception? cause = null) : InvalidOperationException(message, cause);
